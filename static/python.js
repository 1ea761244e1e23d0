// Downloads the Python interpreter and the editor when they are first needed. Runs in the page and in its workers, and
// is itself the worker that finishes slow calls.
(() => {
  const WORKER_NAME = 'lightcone-python';
  const IMPORTS = { host: { millis: () => performance.now() } };
  const DATA_SECTION = 11;
  // A download fails if no data arrives for so long, so that the page offers another try.
  const STALL_MS = 20_000;
  // The build writes the interpreter's name and size into this tag.
  const announced = self.document?.querySelector('meta[name="lightcone-python"][content]');
  let file, compiled, segments, instance, loading, worker;

  // Chromium only instantiates up to 8 MB synchronously, and a trap needs a new instance at once. So this returns the
  // module without its last section, the initial memory, which `instantiate` writes instead.
  function withoutData(bytes) {
    let at = 8;
    const leb128 = () => (bytes[at] & 127) + (bytes[at++] & 128 ? 128 * leb128() : 0);
    const sized = (length = leb128()) => bytes.subarray(at, (at += length));
    while (at < bytes.length && bytes[at++] !== DATA_SECTION) sized();
    const code = bytes.subarray(0, at - 1);
    leb128();
    segments = Array.from({ length: leb128() }, () => {
      const [, , address] = [leb128(), leb128(), leb128(), leb128()]; // memory 0, i32.const, address, end
      return [sized().slice(), address];
    });
    return code;
  }

  function instantiate() {
    const fresh = new WebAssembly.Instance(compiled, IMPORTS);
    for (const [data, address] of segments) new Uint8Array(fresh.exports.memory.buffer).set(data, address);
    return fresh;
  }

  function keepForOfflineUse() {
    // Sandboxed frames throw when they read this property.
    try { navigator.serviceWorker?.ready.then(({ active }) => active.postMessage('python')); } catch {}
  }

  // Shows a progress bar while `work` runs. Only the page has one.
  async function withProgress(work) {
    const note = self.document?.createElement('label');
    const bar = self.document?.createElement('progress');
    note?.setAttribute('id', 'python-progress');
    note?.append(self.lightconeServed ? 'Building Python…' : 'Loading Python…', bar);
    self.document?.body.append(note);
    try {
      return await work((bytes) => { if (announced?.dataset.bytes) bar.value = bytes / announced.dataset.bytes; });
    } catch (error) {
      dispatchEvent(new Event('lightcone-download-failed'));
      throw error;
    } finally {
      note?.remove();
    }
  }

  async function download(onProgress) {
    const stalled = new AbortController();
    let timer;
    const wait = () => { clearTimeout(timer); timer = setTimeout(() => stalled.abort(), STALL_MS); };
    wait();
    const response = await fetch(file, { signal: stalled.signal });
    if (response.status === 404 && self.lightconeServed) {
      // The development servers build the interpreter after the page.
      await new Promise((resolve) => setTimeout(resolve, 1000));
      return download(onProgress);
    }
    if (!response.ok) throw new Error(`status ${response.status}`);
    let bytes = 0;
    const counter = new TransformStream({
      transform(chunk, output) {
        wait();
        onProgress((bytes += chunk.length));
        output.enqueue(chunk);
      },
    });
    const body = await new Response(response.body.pipeThrough(counter)).arrayBuffer();
    compiled = await WebAssembly.compile(withoutData(new Uint8Array(body)));
    keepForOfflineUse();
  }

  // For callers that cannot wait, such as `lightcone.load`. A page's synchronous request can only return text.
  function downloadNow() {
    const request = new XMLHttpRequest();
    request.open('GET', file, false);
    request.overrideMimeType('text/plain; charset=x-user-defined');
    request.send();
    const text = request.responseText;
    compiled = new WebAssembly.Module(withoutData(new Uint8Array(text.length).map((_, i) => text.charCodeAt(i))));
    keepForOfflineUse();
  }

  // Returns the answer's bytes or, after a trap, `{ reason, line }`. The instance is then unusable, so the next call gets
  // a new one.
  function call(request, sliceMs) {
    let exports;
    try {
      ({ exports } = instance ??= instantiate());
      const view = (length) => {
        const address = exports.buffer(length);
        return new Uint8Array(exports.memory.buffer, address, length);
      };
      view(request.length).set(request);
      return view(exports.call(sliceMs));
    } catch {
      instance = undefined;
      return { reason: exports?.stop_reason() ?? -1, line: exports?.stop_line() ?? 0 };
    }
  }

  // Makes the calls in a new worker, which replaces an earlier one. `done` gets the last result, or nothing if the worker
  // cannot start.
  function callInBackground(requests, done) {
    worker?.terminate();
    const finish = (result) => { worker?.terminate(); done(result); };
    try {
      worker = new Worker('python.js', { name: WORKER_NAME });
      worker.onmessage = ({ data }) => finish(data);
      worker.onerror = () => finish();
      worker.postMessage({ compiled, segments, requests });
    } catch {
      queueMicrotask(finish);
    }
  }

  if (self.name === WORKER_NAME && !self.document) {
    self.onmessage = ({ data }) => {
      ({ compiled, segments } = data);
      const result = data.requests.map((request) => call(request, Infinity)).at(-1);
      // A view would be posted with the instance's whole memory.
      self.postMessage(result.slice?.() ?? result);
    };
    self.onmessageerror = () => self.postMessage(undefined);
  }

  self.lightconePython = {
    setFile(name) { file = new URL(`python/${name}`, location.href); },
    isLoaded: () => Boolean(compiled),
    async load() {
      if (!compiled) await (loading ??= withProgress(download).finally(() => { loading = undefined; }));
    },
    loadNow() {
      try { if (!compiled) downloadNow(); } catch {}
      return Boolean(compiled);
    },
    call,
    callInBackground,
    editor: async (...args) => (await import('./python/editor.js')).createEditor(...args),
  };
})();
