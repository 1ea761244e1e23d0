// Provides `window.lightcone` until the simulator has started.
(() => {
  /** @typedef {Record<string, any>} Api */
  const CALLS = ['load', 'loadPython', 'act', 'seek', 'run', 'frame', 'trace', 'hash', 'scenario', 'locate'];
  /** @type {Api} */
  const globals = window;
  // The manual promises that it is falsy until then, and also that `lightcone.ready` can be read at once. A document's `all`
  // collection is the only object that is falsy.
  /** @type {Api} */
  const pending = (globals.lightcone = document.implementation.createHTMLDocument('').all);

  /** @type {Promise<Api>} */
  const ready = (pending.ready = new Promise((resolve, reject) => {
    const publish = (/** @type {Api} */ api) => {
      api.ready = ready;
      Object.assign(pending, api);
      return (globals.lightcone = api);
    };
    globals.lightconeStarted = (/** @type {Api} */ api) => resolve(publish(api));
    globals.lightconeCannotStart = (/** @type {string} */ why) => {
      const fail = () => { throw new Error(why); };
      publish(Object.fromEntries(CALLS.map((name) => [name, fail])));
      reject(new Error(why));
    };
  }));
  ready.catch(() => {});
  for (const name of CALLS) pending[name] = (/** @type {unknown} */ argument) => ready.then((api) => api[name](argument));
})();
