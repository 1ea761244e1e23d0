// Downloads the parts of the split build, in the page and in its workers. xtask puts this file before wasm-bindgen's
// script, and calls `createPartLoader` with the parts' files.

/** A download fails if no data arrives for so long, so that the page offers another try. */
const STALL_MS = 20_000;

/** @param {URL} url */
async function fetchBytes(url) {
  const stalled = new AbortController();
  const startTimer = () => setTimeout(() => stalled.abort(), STALL_MS);
  let timer = startTimer();
  const response = await fetch(url, { signal: stalled.signal });
  if (!response.ok) throw new Error(`${url.pathname}: status ${response.status}`);
  const watch = new TransformStream({
    transform(chunk, output) {
      clearTimeout(timer);
      timer = startTimer();
      output.enqueue(chunk);
    },
  });
  return new Response(response.body?.pipeThrough(watch)).arrayBuffer();
}

/** @typedef {{ id: number, module: WebAssembly.Module }} Chunk */

/**
 * A part's file is a wasm module that has only custom sections, so that hosts compress it. Each section is a chunk: its
 * number, and then a module that adds its functions and data to the shell's table and memory.
 *
 * @param {Record<string, string>} files The file of each part. The last part needs all the others.
 */
export function createPartLoader(files) {
  const names = Object.keys(files);
  /** @type {Map<string, Promise<Chunk[]>>} */
  const downloads = new Map();
  /** @type {Set<string>} */
  const loadedParts = new Set();
  /**
   * Parts share chunks, and a second instance would reset a chunk's variables.
   * @type {Set<number>}
   */
  const loadedChunks = new Set();
  /** @type {WebAssembly.Imports | undefined} */
  let imports;

  /** @param {string} name */
  const url = (name) => new URL(files[name], import.meta.url);

  /** @param {string} [name] */
  function missingParts(name) {
    const needed = name === undefined || name === names.at(-1) ? names : names.filter((other) => other === name);
    return needed.filter((part) => !loadedParts.has(part));
  }

  /** @param {string} name */
  async function fetchPart(name) {
    const chunks = chunksOf(await WebAssembly.compile(await fetchBytes(url(name))));
    return Promise.all(chunks.map(async ({ id, bytes }) => ({ id, module: await WebAssembly.compile(bytes) })));
  }

  /** @param {string} name */
  function download(name) {
    const pending = downloads.get(name) ?? fetchPart(name);
    downloads.set(name, pending);
    pending.catch(() => {
      downloads.delete(name);
      dispatchEvent(new Event('lightcone-download-failed'));
    });
    return pending;
  }

  /** @param {string} name */
  function downloadNow(name) {
    const request = new XMLHttpRequest();
    request.open('GET', url(name), false);
    // A page's synchronous request can only return text.
    request.overrideMimeType('text/plain; charset=x-user-defined');
    request.send();
    const text = request.responseText;
    return new WebAssembly.Module(new Uint8Array(text.length).map((_, i) => text.charCodeAt(i)));
  }

  /** @param {WebAssembly.Module} part */
  function chunksOf(part) {
    const chunks = WebAssembly.Module.customSections(part, 'chunk')
      .map((section) => ({ id: new DataView(section).getUint32(0, true), bytes: new Uint8Array(section, 4) }));
    return chunks.filter(({ id }) => !loadedChunks.has(id));
  }

  /**
   * This is synchronous, so that no code runs between the check for a chunk and its instance. Chromium allows that for
   * chunks of up to 8 MB.
   * @param {string} name
   * @param {Chunk[]} chunks
   */
  function link(name, chunks) {
    for (const { id, module } of chunks) {
      if (!loadedChunks.has(id)) new WebAssembly.Instance(module, imports);
      loadedChunks.add(id);
    }
    loadedParts.add(name);
    downloads.delete(name);
  }

  // The link's parts are downloaded together with the shell. The app asks for them again, and reports a failure.
  if (self.document) {
    const linked = /[#&](?:lab|guide)=([\w-]+)/.exec(location.hash)?.[1];
    if (linked && names.includes(linked)) {
      void download(linked);
      if (location.hash.includes(`guide=${linked}`)) fetch(`guides/${linked}.txt`).catch(() => undefined);
    }
    if (/[#&](guide|x)=|[?&]present/.test(location.href)) void download('teaching');
  }

  // Without a name, these mean all parts.
  return {
    /** @param {WebAssembly.Exports} exports */
    attach(exports) {
      imports = { __wasm_split: exports };
    },
    /** @param {string} [name] */
    isLoaded: (name) => missingParts(name).length === 0,
    /** @param {string} [name] */
    async load(name) {
      // Two at a time keep the line busy, and leave room for a part that the user is waiting for.
      for (let parts = missingParts(name); parts.length > 0; parts = missingParts(name)) {
        const [first] = parts.slice(0, 2).map(download);
        link(parts[0], await first);
      }
    },
    /** @param {string} [name] */
    loadNow(name) {
      try {
        for (const part of missingParts(name)) {
          link(part, chunksOf(downloadNow(part)).map(({ id, bytes }) => ({ id, module: new WebAssembly.Module(bytes) })));
        }
        return true;
      } catch {
        return false;
      }
    },
  };
}
