// Replaces the message for browsers without scripts by the outline of the start screen.
(() => {
  const loading = /** @type {HTMLElement} */ (document.getElementById('loading'));
  document.getElementById('no-scripts')?.remove();
  loading.hidden = false;
  // A link skips the start screen. Moodle adds `?embed=1` to the address of the ordinary page.
  if (location.hash || location.search.replace(/^\?embed=1$/, '')) loading.classList.add('linked');
  addEventListener('hashchange', () => loading.classList.toggle('linked', Boolean(location.hash)));
})();
