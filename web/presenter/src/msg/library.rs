//! Messages that start a scenario of the library, or the present one again.

/// A message that chooses the run on the screen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LibraryMsg {
    /// Starts the current scenario again with this seed.
    Restart { seed: u64 },
    /// Loads the scenario at this position of the library. Position 0 is free play.
    Load(usize),
    /// Shows the scenario with which Play opens.
    LoadPlayScenario,
    /// Returns to the run that the user changed before another run replaced it.
    ReturnToPrevious,
}
