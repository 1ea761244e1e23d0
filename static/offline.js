// Has the browser keep the site for times without a network, once the page has nothing better to do, and says when there is a newer one.
(function () {
  'use strict';
  // In a frame the page around it decides; and a page that one works on must never be an old one.
  if (!('serviceWorker' in navigator) || window.lightconeServed || window.top !== window) return;

  function tell(registration) {
    if (document.getElementById('newer')) return;
    var note = document.createElement('p');
    note.id = 'newer';
    note.setAttribute('role', 'status');
    note.append('There is a newer Lightcone. ');
    var now = document.createElement('button');
    now.textContent = 'Load it';
    now.onclick = function () {
      // Another tab may have activated the new version already.
      if (!registration.waiting) return location.reload();
      // The page keeps its run by itself, and comes back to it.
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
    // Without a controller this is the first version that the browser keeps.
    if (registration.waiting && navigator.serviceWorker.controller) tell(registration);
    var follow = function () {
      var fresh = registration.installing;
      if (!fresh) return;
      fresh.addEventListener('statechange', function () {
        if (fresh.state === 'installed' && navigator.serviceWorker.controller) tell(registration);
      });
    };
    // The browser may have found the new version before this script ran.
    follow();
    registration.addEventListener('updatefound', follow);
  }

  function begin() {
    // Where it is refused, as in a private window, the page works all the same.
    // The version is in files.js, which the HTTP cache could otherwise hide for a day.
    navigator.serviceWorker.register('./keep.js', { updateViaCache: 'none' }).then(watch, function () {});
  }

  addEventListener('load', function () {
    if ('requestIdleCallback' in window) requestIdleCallback(begin, { timeout: 10000 });
    else setTimeout(begin, 2000);
  });
})();
