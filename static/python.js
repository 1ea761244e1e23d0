// Downloads the Python interpreter and the editor when they are first needed. Runs in the page and in its workers.
(() => {
  const FILE = new URL('python/python.wasm', location.href);
  const IMPORTS = { host: { millis: () => performance.now() } };
  let compiled, instance, loading;

  function keepForOfflineUse() {
    // Sandboxed frames throw when they read this property.
    try { navigator.serviceWorker?.ready.then(({ active }) => active.postMessage('python')); } catch {}
  }

  async function download() {
    const response = await fetch(FILE, { cache: 'no-cache' });
    if (response.status === 404 && self.lightconeServed) {
      // `cargo xtask serve` builds the interpreter after the page.
      await new Promise((resolve) => setTimeout(resolve, 1000));
      return download();
    }
    if (!response.ok) throw new Error(`status ${response.status}`);
    ({ module: compiled, instance } = await WebAssembly.instantiate(await response.arrayBuffer(), IMPORTS));
    keepForOfflineUse();
  }

  // For callers that cannot wait, such as `lightcone.load`. A page's synchronous request can only return text.
  function downloadNow() {
    const request = new XMLHttpRequest();
    request.open('GET', FILE, false);
    request.overrideMimeType('text/plain; charset=x-user-defined');
    request.send();
    const text = request.responseText;
    compiled = new WebAssembly.Module(new Uint8Array(text.length).map((_, i) => text.charCodeAt(i)));
    keepForOfflineUse();
  }

  self.lightconePython = {
    isLoaded: () => Boolean(compiled),
    load: () => (loading ??= download().finally(() => { loading = undefined; })),
    loadNow() {
      try { if (!compiled) downloadNow(); } catch {}
      return Boolean(compiled);
    },
    // Returns nothing after a trap. The instance is then unusable, so the next call gets a new one.
    call(request) {
      try {
        instance ??= new WebAssembly.Instance(compiled, IMPORTS);
        const { buffer, call, memory } = instance.exports;
        const view = (length) => {
          const address = buffer(length);
          return new Uint8Array(memory.buffer, address, length);
        };
        view(request.length).set(request);
        return view(call());
      } catch {
        instance = undefined;
      }
    },
    editor: async (...args) => (await import('./python/editor.js')).createEditor(...args),
  };
})();
