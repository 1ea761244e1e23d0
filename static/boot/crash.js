// Offers the user's scenario after a panic, when the app can no longer do that.
(() => {
  const get = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
  const scenarioField = /** @type {HTMLTextAreaElement} */ (get('failed-scenario'));
  const reloadAt = (/** @type {string} */ hash) => {
    history.replaceState(null, '', location.pathname + location.search + hash);
    location.reload();
  };

  Object.assign(window, {
    lightconeFailed(/** @type {string} */ what, /** @type {string} */ scenario) {
      // Show only the first failure; later ones follow from it.
      if (!get('failed').hidden) return;
      get('loading').hidden = true;
      get('failed').hidden = false;
      get('failed-what').textContent = what;
      scenarioField.value = scenario;
      get('failed-save').focus();
    },
  });
  get('failed-save').onclick = () => {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob([scenarioField.value], { type: 'application/json' }));
    link.download = 'rescued.lightcone.json';
    link.click();
  };
  get('failed-on').onclick = () => reloadAt(`#s=${encodeURIComponent(scenarioField.value)}`);
  get('failed-again').onclick = () => {
    try {
      sessionStorage.removeItem('lightcone.run');
    } catch {
      // Without storage there is no run to forget.
    }
    reloadAt('');
  };
})();
