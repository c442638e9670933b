// Starts the page's program a second time, in a worker (web/src/browser/worker.rs).

if (self.document) {
  // The page loads this script too: the build gives it a new name, and the browser has it even if the server is gone.
  self.workerScript = document.currentScript.src;
} else {
  const adviseReload = () => {
    throw "a script of the page does not arrive (load the page again: the site may have a new version)";
  };
  onmessage = async ({ data: [script, program, question] }) => {
    self.workerQuestion = question;
    try {
      // A saved file puts the module before this script (one-file.js).
      const start = self.initProgram ?? (await import(script).catch(adviseReload)).default;
      await start({ module_or_path: program });
    } catch (error) {
      // The program cannot report that it has not started, or has crashed.
      postMessage(`!${error}`);
    }
  };
}
