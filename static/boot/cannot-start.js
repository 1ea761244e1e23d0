// Says why the simulator cannot start, and what to do about it.
(() => {
  const SIMULATOR_FILE = /\/lightcone-web[\w-]*\.(js|wasm)\b/;
  /** @type {Record<string, any>} */
  const globals = window;
  const panel = /** @type {HTMLElement} */ (document.getElementById('cannot'));
  const isStarting = () => !globals.lightcone.version && panel.hidden;

  /** @param {string} html */
  function show(html) {
    document.getElementById('loading')?.setAttribute('hidden', '');
    panel.hidden = false;
    panel.innerHTML = `<h1>Lightcone</h1>${html}`;
    panel.querySelector('button')?.addEventListener('click', () => location.reload());
    globals.lightconeCannotStart(panel.querySelector('p')?.textContent);
  }

  /** @type {(cause: string, section: string, remedy: string) => void} */
  const blocked = (cause, section, remedy) =>
    show(`<p>The simulator cannot start, because ${cause}.</p><p><a href="manual/hosting.html#${section}">${remedy}</a></p>`);
  const blockedByPolicy = (/** @type {string} */ what) =>
    blocked(`the host’s content security policy blocks ${what}`, 'content-security-policy', 'The policy that Lightcone needs');

  function mayCompile() {
    try {
      // The eight bytes are an empty module.
      return Boolean(new WebAssembly.Module(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0])));
    } catch {
      return false;
    }
  }

  if (location.protocol === 'file:') {
    show(
      '<p>You have opened this page as a file. Browsers do not load WebAssembly from local files, so the simulator cannot start.</p>' +
        '<p>Serve the folder instead, and open the address that the server prints. With Python:</p>' +
        '<pre>python3 -m http.server --bind 127.0.0.1 8000</pre><p>Or, from the project folder:</p><pre>cargo xtask serve</pre>',
    );
  } else if (typeof WebAssembly !== 'object') {
    show('<p>This browser does not support WebAssembly, so the simulator cannot run. Any recent browser will work.</p>');
  } else if (!mayCompile()) {
    blockedByPolicy('WebAssembly');
  } else if (!document.querySelector('style')?.sheet) {
    blockedByPolicy('the page’s styles');
  }

  // The browser does not say why a download has failed, so ask for the simulator's files again.
  async function isRedirected() {
    const files = Array.from(document.querySelectorAll('link'), (link) => link.href).filter((url) => SIMULATOR_FILE.test(url));
    const responses = await Promise.all(files.map((url) => fetch(url, { method: 'HEAD', redirect: 'manual' }).catch(() => null)));
    return responses.some((response) => response?.type === 'opaqueredirect');
  }

  /** @param {{ message?: string }} error */
  async function onLoadFailed(error) {
    const hasRedirect = isStarting() && (await isRedirected());
    if (!isStarting()) return;
    if (hasRedirect) {
      blocked('the host redirects its files, for example to a login page', 'redirects', 'What to do about redirects');
    } else if (self.origin === 'null') {
      blocked('the page is in a sandbox that keeps it from loading its files', 'sandbox', 'How to change the sandbox');
    } else {
      const cause = String(error.message || 'a file is missing').replace(/[<&]/g, ' ');
      show(
        `<p>The simulator could not be loaded: ${cause}. Check your connection and try again. If that does not help, some files ` +
          'may be missing from the site.</p><p><button class="primary">Try again</button></p>',
      );
    }
  }
  globals.lightconeLoadFailed = onLoadFailed;

  addEventListener('securitypolicyviolation', (event) => {
    // This may come after the failed download, whose message it then replaces.
    const isUnexplained = isStarting() || panel.querySelector('button');
    if (event.disposition === 'enforce' && SIMULATOR_FILE.test(event.blockedURI) && isUnexplained) blockedByPolicy('its files');
  });

  /**
   * Hosts and browser extensions add scripts, such as analytics. Only the simulator's own files may stop the page.
   *
   * @param {ErrorEvent} event
   */
  function onError(event) {
    const element = /** @type {HTMLScriptElement & HTMLLinkElement} */ (event.target);
    const origin = event.target === window ? `${event.filename} ${event.error?.stack}` : element.src || element.href || element.textContent;
    if (SIMULATOR_FILE.test(origin ?? '') || origin === new URL('python.js', location.href).href) onLoadFailed(event);
  }
  addEventListener('error', onError, true);
})();
