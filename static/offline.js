// Registers the service worker once the page is idle, and tells the user about new versions.
(function () {
  'use strict';
  // Skip embedded pages, and the development server, whose pages must never be stale.
  if (!('serviceWorker' in navigator) || window.lightconeServed || window.top !== window) return;

  function tell(registration, isInstalled = true) {
    if (document.getElementById('newer')) return;
    var note = document.createElement('p');
    note.id = 'newer';
    note.setAttribute('role', 'status');
    note.append('A new version of Lightcone is available. ');
    var now = document.createElement('button');
    now.textContent = 'Update';
    now.onclick = function () {
      if (!isInstalled) return dispatchEvent(new Event('lightcone-download-failed'));
      // Another tab may have activated the new version already.
      if (!registration.waiting) return location.reload();
      // The page restores its run after the reload.
      navigator.serviceWorker.addEventListener('controllerchange', function () { location.reload(); });
      registration.waiting.postMessage('now');
    };
    var later = document.createElement('button');
    later.textContent = 'Later';
    later.onclick = function () { note.remove(); };
    note.append(now, ' ', later);
    document.body.append(note);
  }

  function watch(registration) {
    if (!registration) return;
    // Without a controller, this is the first install rather than an update.
    if (registration.waiting && navigator.serviceWorker.controller) tell(registration);
    var follow = function () {
      var fresh = registration.installing;
      if (!fresh) return;
      fresh.addEventListener('statechange', function () {
        // A host that rewrites files fails every installation. Its visitors must not keep the old version for ever.
        if (navigator.serviceWorker.controller) tell(registration, fresh.state === 'installed');
      }, { once: true });
    };
    // The browser may have found the new version before this script ran.
    follow();
    registration.addEventListener('updatefound', follow);
  }

  function begin() {
    // Registration may fail, as in a private window; the page still works. The version is in files.js, which the HTTP
    // cache could otherwise hide for a day.
    navigator.serviceWorker.register('./keep.js', { updateViaCache: 'none' }).then(watch, function () {});
  }

  // By then the page has downloaded its parts, so the worker finds them in the browser's cache.
  window.lightcone.ready.catch(function () {}).then(function () {
    if ('requestIdleCallback' in window) requestIdleCallback(begin, { timeout: 10000 });
    else setTimeout(begin, 2000);
  });
})();
