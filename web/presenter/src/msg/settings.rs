//! What the form with the settings of a run sends.

/// The settings as the user has typed them. They may be invalid.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TypedSettings {
    /// The text of each field, in the order of the form.
    pub values: Vec<String>,
    /// The names of the rules that are left out.
    pub without: Vec<String>,
    /// Whether the new run goes without the scenario's steps and given logs.
    pub drops_script: bool,
}
