// Recovers from a failed download, which often means that the site has been replaced or is still being uploaded. The
// build puts this file into the page, so that it cannot be missing itself.

const DELAY_MAX_MS = 60_000;
const LOADED_FILE = /^\.\/(?!manual\/).*-[0-9a-f]{12,}[._]/;
/** @type {RequestInit} The header takes a request past the service worker. */
const FROM_SERVER = { cache: 'no-cache', headers: { 'Lightcone-Check': '1' } };

let isWaiting = false;
let isUsable = true;

/** @returns {Promise<string>} Rejects unless the server has one version's page with all its code. */
async function serverVersion() {
  await import(`./files.js?${Date.now()}`);
  const { VERSION, HASHES } = /** @type {typeof self & { VERSION: string, HASHES: Record<string, string> }} */ (self);
  const page = await (await fetch(location.href, FROM_SERVER)).text();
  if (!page.includes(VERSION)) throw new Error('The page is stale.');
  for (const file of ['./python.js', ...Object.keys(HASHES).filter((name) => LOADED_FILE.test(name))]) {
    // A host may minify scripts and styles.
    const response = await fetch(file, { ...FROM_SERVER, integrity: file.endsWith('.wasm') ? HASHES[file] : '' });
    if (!response.ok) throw new Error(`${file} is missing.`);
  }
  return VERSION;
}

async function recover() {
  // A development build has no version.
  const own = document.querySelector('meta[itemprop="version"]')?.getAttribute('content');
  if (!own || isWaiting || location.protocol === 'file:') return;
  isWaiting = true;
  let failures = 0;
  let version;
  while (!(version = await serverVersion().catch(() => undefined))) {
    await new Promise((resolve) => setTimeout(resolve, Math.min(1000 * 2 ** failures++, DELAY_MAX_MS)));
  }
  isWaiting = false;
  if (version !== own) {
    try {
      // It would answer with the old page again. The new page installs its own.
      const registration = await navigator.serviceWorker.getRegistration();
      if (registration?.scope === new URL('.', location.href).href) await registration.unregister();
    } catch {
      // Sandboxed frames and HTTP sites have no service worker.
    }
    try {
      // The new page then says what has happened, since a file that was being opened is gone.
      if (isUsable) sessionStorage.setItem('lightcone.updated', 'true');
    } catch {
      // Storage is blocked.
    }
    location.reload();
  } else if (failures > 0) {
    // If the site was complete all along, trying again would only fail again, without end.
    if (isUsable) dispatchEvent(new Event('lightcone-site-complete'));
    else location.reload();
  }
}

addEventListener('lightcone-download-failed', () => void recover());
addEventListener('load', () => {
  const restart = () => {
    isUsable = false;
    void recover();
  };
  const hasStyles = getComputedStyle(document.documentElement).getPropertyValue('--paper') !== '';
  if (!hasStyles) restart();
  /** @type {typeof self & { lightcone: { ready: Promise<unknown> } }} */ (self).lightcone.ready.catch(restart);
});
