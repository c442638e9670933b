// Starts the page's program a second time, in a worker (web/src/browser/worker.rs).

if (self.document) {
  // The page loads this script too: the build gives it a new name, and the browser has it even if the server is gone.
  self.workerScript = document.currentScript.src;
} else {
  onmessage = async ({ data: [script, program, question] }) => {
    self.workerQuestion = question;
    try {
      const { default: start } = await import(script);
      await start({ module_or_path: program });
    } catch (error) {
      // The program cannot report that it has not started, or has crashed.
      postMessage(`!${error}`);
    }
  };
}
