// The service worker: caches the whole site for offline use. A new version is cached beside the old one, and takes over
// when no tab is open or the user asks for it. Each tab keeps the version that it started with.
importScripts('./files.js');

const { scope } = self.registration;
const PREFIX = `lightcone ${scope} `;
const CACHE = PREFIX + self.VERSION;
// Holds `{ active, tabs }`: the cache name of the active version, and that of each older tab by client id. A variable
// would not do, because the browser stops idle workers.
const STATE = `lightcone-tabs ${scope}`;

const versions = async () => (await caches.keys()).filter((name) => name.startsWith(PREFIX));
const openTabs = () => self.clients.matchAll({ includeUncontrolled: true });
const readState = async () => (await caches.match(scope, { cacheName: STATE }))?.json() ?? { tabs: {} };

async function rememberTabs() {
  const before = await readState();
  const previous = before.active ?? (await versions())[0];
  const ours = (await openTabs()).filter((tab) => tab.url.startsWith(scope));
  const tabs = Object.fromEntries(ours.map(({ id }) => [id, before.tabs[id] ?? previous]));
  await (await caches.open(STATE)).put(scope, new Response(JSON.stringify({ active: CACHE, tabs })));
}

async function deleteUnusedVersions() {
  const [names, open] = [await versions(), await openTabs()];
  // No tab uses the next version's cache yet, but it must stay.
  if (self.registration.installing || self.registration.waiting) return;
  const { tabs } = await readState();
  const used = [CACHE, ...open.map(({ id }) => tabs[id])];
  await Promise.all(names.filter((name) => !used.includes(name)).map((name) => caches.delete(name)));
}

async function answer({ request, clientId }) {
  const address = request.url.split(/[?#]/)[0];
  const file = address.endsWith('/') ? `${address}index.html` : address;
  const own = request.mode === 'navigate' ? CACHE : ((await readState()).tabs[clientId] ?? CACHE);
  // A tab's worker has its own client id, so search all versions. It requests hashed names, which are unambiguous.
  for (const cacheName of [own, ...(await versions())]) {
    const cached = await caches.match(file, { cacheName });
    // Some hosts redirect /index.html to /, and browsers refuse a redirected response to a navigation.
    if (cached) return cached.redirected ? new Response(cached.body, cached) : cached;
  }
  return fetch(request);
}

// Rejects a file of another version, which a cache on the way or an unfinished upload may deliver.
async function download(file, cache) {
  // Pages have the version in their text instead of a hash, because hosts add to them.
  const response = await fetch(file, { cache, integrity: self.HASHES[file] });
  if (self.HASHES[file] || (response.ok && (await response.clone().text()).includes(self.VERSION))) return response;
  throw new Error(`${file} is stale`);
}

async function store(files) {
  // The licence texts are long and rarely read, so they are only downloaded on request.
  const needed = files.filter((file) => file !== './licences.txt');
  const responses = await Promise.all(needed.map((file) => download(file, 'force-cache').catch(() => download(file, 'reload'))));
  const cache = await caches.open(CACHE);
  await Promise.all(needed.map((file, i) => cache.put(file, responses[i])));
}

// These folders are only stored for users who have opened a program or the manual. One file shows whether a folder is.
const ON_DEMAND = { python: './python/editor.js', manual: './manual/index.html' };
const folderOf = (file) => file.split('/')[1];

async function storeFolder(folder) {
  if (await caches.match(ON_DEMAND[folder], { cacheName: CACHE })) return;
  await store(self.FILES.filter((file) => folderOf(file) === folder));
}

// The tabs of version 0.1.0 that need a file which is gone. Unlike later ones, they cannot recover by themselves.
async function findStuckTabs() {
  const cacheName = (await readState()).active;
  const page = await (await caches.match('./index.html', { cacheName }))?.text();
  if (!page || page.includes('itemprop="version"')) return [];
  const isGone = async (file) => !self.FILES.includes(file) && !(await caches.match(file));
  const lacksApp = await isGone(`./${/lightcone-web-\w+\.wasm/.exec(page)}`);
  const lacksPython = await isGone(`./python/${/python-\w+\.wasm/.exec(page)}`);
  const tabs = (await openTabs()).filter(({ url }) => [scope, `${scope}index.html`].includes(url.split(/[?#]/)[0]));
  return tabs.filter(({ url }) => lacksApp || (lacksPython && url.includes('lab=program')));
}

function reopen(tab) {
  // With the same path, the browser would only scroll to the fragment.
  const page = `${scope}index.html`;
  tab.navigate(tab.url.startsWith(page) ? tab.url.replace(page, scope) : tab.url.replace(scope, page));
}

let stuckTabs = [];

async function install() {
  stuckTabs = await findStuckTabs();
  const unused = [];
  for (const [folder, file] of Object.entries(ON_DEMAND)) if (!(await caches.match(file))) unused.push(folder);
  await store(self.FILES.filter((file) => !unused.includes(folderOf(file))));
  if (stuckTabs.length > 0) self.skipWaiting();
}

self.addEventListener('install', (event) => event.waitUntil(install()));

self.addEventListener('activate', (event) => {
  event.waitUntil(rememberTabs().then(deleteUnusedVersions).then(() => self.clients.claim()).then(() => stuckTabs.forEach(reopen)));
});

self.addEventListener('message', (event) => {
  if (event.data === 'now') self.skipWaiting();
  if (event.data === 'python') event.waitUntil(storeFolder('python'));
});

self.addEventListener('fetch', (event) => {
  const { request } = event;
  if (request.method !== 'GET' || !request.url.startsWith(scope) || request.headers.has('Lightcone-Check')) return;
  event.respondWith(answer(event));
  if (request.mode === 'navigate') event.waitUntil(deleteUnusedVersions());
  if (request.mode === 'navigate' && request.url.startsWith(`${scope}manual/`)) event.waitUntil(storeFolder('manual'));
});
