//! Finds the values of a sentence, for the macros of `mini_raft_presenter::i18n`. Only a procedural macro can take a
//! variable that a string names, and refuse a sentence whose value is missing.

use proc_macro::{Delimiter, Group, Ident, Punct, Spacing, TokenStream, TokenTree};

/// Turns `"{a} and {b}"; b 1 + 1` into `[&a, &(1 + 1)]`: the values in the order in which the strings first name them.
///
/// # Panics
/// If braces hold anything but a name, or if no string names a given value. The compiler reports that as an error.
#[proc_macro]
pub fn values(input: TokenStream) -> TokenStream {
    let tokens: Vec<TokenTree> = input.into_iter().collect();
    let semicolon =
        tokens.iter().position(|token| matches!(token, TokenTree::Punct(_))).expect("a semicolon");
    // Names and their values alternate after the semicolon. `macro_rules!` has made each value a single token.
    let given: Vec<(String, &TokenTree)> =
        tokens[semicolon + 1..].chunks(2).map(|pair| (pair[0].to_string(), &pair[1])).collect();
    let mut names = Vec::new();
    let mut values = TokenStream::new();
    for string in tokens[..semicolon].iter().map(unwrapped) {
        for name in names_in(&string.to_string()) {
            if names.contains(&name) {
                continue;
            }
            let value = match given.iter().find(|(other, _)| *other == name) {
                Some((_, value)) => Group::new(Delimiter::Parenthesis, (*value).clone().into()).into(),
                // With the string's span, the name refers to the variable at the place where the string is written.
                None => Ident::new(&name, string.span()).into(),
            };
            values.extend([punctuation('&'), value, punctuation(',')]);
            names.push(name);
        }
    }
    for (name, _) in given {
        assert!(names.contains(&name), "the sentence has no {{{name}}}");
    }
    TokenTree::from(Group::new(Delimiter::Bracket, values)).into()
}

/// The compiler wraps each argument that `macro_rules!` passes on.
fn unwrapped(token: &TokenTree) -> TokenTree {
    match token {
        TokenTree::Group(group) => unwrapped(&group.stream().into_iter().next().expect("a string")),
        token => token.clone(),
    }
}

/// The names in braces in the source text of a string literal.
fn names_in(source: &str) -> Vec<String> {
    // The braces of an escape such as `\u{a0}` hold no name.
    let source = source.replace("\\u{", "");
    let mut names = Vec::new();
    for rest in source.split('{').skip(1) {
        let name = rest.split('}').next().unwrap_or_default();
        let is_name = name.starts_with(char::is_alphabetic)
            && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
        assert!(is_name, "a translator needs a name for each value, as in {{server}}, not {{{name}}}");
        names.push(name.to_owned());
    }
    names
}

fn punctuation(character: char) -> TokenTree {
    Punct::new(character, Spacing::Alone).into()
}
