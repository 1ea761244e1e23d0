// Chooses the theme before the first paint.
try {
  document.documentElement.dataset.theme =
    (/[?&]theme=(light|dark)(&|$)/.exec(location.search) || [])[1] ||
    localStorage.getItem('lightcone.theme') ||
    (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
} catch {
  // A sandbox may forbid storage. The app then chooses the theme.
}
