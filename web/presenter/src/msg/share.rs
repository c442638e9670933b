//! Messages of the dialogs that share, save and edit a run.

/// A message about the run as a link, a file or a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ShareMsg {
    /// Prepares the link and the files of the current run for the share dialog.
    Refresh,
    /// Saves the run as a file.
    Save(FileFormat),
    /// Runs this edited scenario.
    RunScript(String),
}

/// The file formats for saving a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileFormat {
    /// A scenario, which the page and the command line can open.
    Scenario,
    RustTest,
    /// A log for ShiViz, up to the current moment.
    ShiViz,
    /// A trace, up to the current moment.
    Trace,
}
