//! The marks by which `make translations` finds the words to translate. See [`super`].

/// Marks constant words.
#[macro_export]
macro_rules! phrase {
    ($words:literal) => {
        $crate::i18n::Phrase($words)
    };
    ($context:literal => $words:literal) => {
        $crate::i18n::Phrase(concat!($context, "\u{4}", $words))
    };
}

/// Translates words without values.
#[macro_export]
macro_rules! t {
    ($($words:literal)=>+ $(,)?) => {
        $crate::phrase!($($words)=>+).get()
    };
}

/// Translates a sentence, and puts in its named values.
#[macro_export]
macro_rules! tr {
    ($($words:literal)=>+ $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::i18n::format($crate::phrase!($($words)=>+).0, &$crate::i18n::values!($($words)+; $($name $value)*))
    };
}

/// Like [`tr!`], in the form that fits a number. English has the first form for 1, and the second one for the rest.
#[macro_export]
macro_rules! trn {
    ($($one:literal)=>+, $many:literal, $number:expr $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::i18n::format_plural(
            $crate::phrase!($($one)=>+).0,
            $many,
            u64::try_from($number).unwrap_or(u64::MAX),
            &$crate::i18n::values!($($one)+ $many; $($name $value)*),
        )
    };
}
