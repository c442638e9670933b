//! Enums whose variants have names in a file format.

/// Defines an enum with a name for each variant, for writing, reading and matching. `ALL` lists the variants.
macro_rules! named_enum {
    ($(#[$about:meta])* $seen:vis enum $name:ident { $($variant:ident = $word:literal,)* }) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        #[derive(serde::Serialize)]
        $seen enum $name {
            $(#[doc = concat!("`", $word, "`")] #[serde(rename = $word)] $variant,)*
        }

        impl $name {
            /// All variants.
            $seen const ALL: &'static [$name] = &[$($name::$variant,)*];

            /// The variant's name in the format.
            $seen fn as_str(self) -> &'static str {
                match self { $($name::$variant => $word,)* }
            }
        }
    };
}
