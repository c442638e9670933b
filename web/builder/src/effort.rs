//! The choice between a fast build and a small page.

/// How much time the build may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effort {
    /// Builds fast, for a page that is only used locally.
    #[cfg_attr(
        not(any(test, feature = "build")),
        expect(dead_code, reason = "trunk has no quick release build")
    )]
    Quick,
    /// Makes the page small and fast, for publication.
    Full,
}
