//! Finds the values of a sentence, for the macros of `mini_raft_presenter::i18n`. Only a procedural macro can take a
//! variable that a string names, and refuse a sentence whose value is missing.

use proc_macro::{Delimiter, Group, Ident, Punct, Spacing, TokenStream, TokenTree};

/// Turns `"{a} and {b}"; b 1 + 1` into `[&a, &(1 + 1)]`: the values in the order in which the strings first name them.
///
/// # Panics
/// If braces hold anything but a name, or if no string names a given value. The compiler reports that as an error.
#[proc_macro]
pub fn values(input: TokenStream) -> TokenStream {
    let tokens = Vec::from_iter(input);
    let end = tokens.iter().position(|token| matches!(token, TokenTree::Punct(_))).expect("a semicolon");
    let given = Vec::from_iter(tokens[end + 1..].chunks(2).map(|pair| (pair[0].to_string(), &pair[1])));
    let (mut names, mut values) = (Vec::new(), TokenStream::new());
    for string in tokens[..end].iter().map(unwrapped) {
        for name in names_in(&string.to_string()) {
            if !names.contains(&name) {
                let value = match given.iter().find(|(other, _)| *other == name) {
                    Some((_, value)) => Group::new(Delimiter::Parenthesis, (*value).clone().into()).into(),
                    // With the string's span, the name means what it means where the string stands.
                    None => Ident::new(&name, string.span()).into(),
                };
                values.extend([sign('&'), value, sign(',')]);
                names.push(name);
            }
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

fn names_in(source: &str) -> Vec<String> {
    let name = |rest: &str| {
        let name = rest.split('}').next().unwrap_or_default();
        let is_name = name.starts_with(char::is_alphabetic)
            && name.chars().all(|letter| letter.is_ascii_alphanumeric() || letter == '_');
        assert!(is_name, "a translator needs a name for each value, as in {{server}}, not {{{name}}}");
        name.to_owned()
    };
    source.replace("\\u{", "").split('{').skip(1).map(name).collect()
}

fn sign(sign: char) -> TokenTree {
    Punct::new(sign, Spacing::Alone).into()
}
