// Runs a second instance of the app in a worker, for one long job.
self.onmessage = async ({ data }) => {
  // Keep the latest message that arrives while the app is loading.
  self.onmessage = (later) => { self.lightconeTold = later.data; };
  self.lightconeJob = data.job;
  try {
    await import('./python.js');
    const program = await import(data.program);
    await program.default({ module_or_path: data.wasm });
  } catch {
    // Anything but a text says that the app has not started.
    self.postMessage(null);
  }
};
