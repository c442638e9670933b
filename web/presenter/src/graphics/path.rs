//! The lines of a drawing.

/// An SVG path for all lines with the same look.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PathView {
    /// The look of the lines, for the attribute `data-look`.
    pub look: &'static str,
    /// The kind of event that the lines mark, if any, for the attribute `data-mark`.
    pub mark: Option<&'static str>,
    /// The hue of the term that the lines belong to, if any.
    pub hue: Option<u8>,
    /// The path's attribute `d`.
    pub d: String,
}
