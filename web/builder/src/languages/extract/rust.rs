//! Finds words in Rust. It reads tokens and no syntax, so it also looks into macros such as `view!`.

use anyhow::{Result, anyhow, bail, ensure};
use proc_macro2::TokenTree::{self, Group, Ident, Literal, Punct};
use proc_macro2::{Delimiter, TokenStream};
use rspolib::POEntry;

use super::{message, with_notes};

const MARKS: [&str; 5] = ["t", "tr", "trn", "phrase", "translatable"];
const SPELLINGS_NOTE: &str = "A term of the glossary. List all forms in which your sentences have it, separated by \
    \", \", the usual one first. The page explains the term wherever it finds one.";

/// Finds the macros of `web/presenter/src/i18n`.
pub(super) fn marks(source: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    visit(tokenize(source)?, &mut |tokens| {
        if let [Ident(name), Punct(bang), Group(arguments), ..] = tokens
            && bang.as_char() == '!'
            && MARKS.iter().any(|mark| name == mark)
        {
            messages.push(message_in_macro(name, arguments.stream())?);
        }
        Ok(())
    })?;
    Ok(with_notes(source, messages))
}

/// Reads the arguments of a call such as `t!("Play")`, `t!("view" => "Play")` or `trn!("a vote", "{n} votes", n)`.
fn message_in_macro(name: &proc_macro2::Ident, arguments: TokenStream) -> Result<POEntry> {
    let arguments: Vec<_> = arguments.into_iter().collect();
    let (context, words) = match &arguments[..] {
        // The arrow is two tokens.
        [context, Punct(arrow), _, words @ ..] if arrow.as_char() == '=' => (string(context), words),
        words => (None, words),
    };
    let singular = english(name, words.first())?;
    // A comma stands between the singular and the plural.
    let msgid_plural = if name == "trn" { Some(english(name, words.get(2))?) } else { None };
    let linenum = name.span().start().line;
    Ok(POEntry { msgid_plural, linenum, ..message(context.as_deref(), &singular, None) })
}

/// Reads an argument of the macro `name` that must be words to translate.
fn english(name: &proc_macro2::Ident, argument: Option<&TokenTree>) -> Result<String> {
    let linenum = name.span().start().line;
    match argument.and_then(string) {
        Some(english) if !english.is_empty() => Ok(english),
        _ => bail!("line {linenum}: {name}! needs its words as a string that is not empty"),
    }
}

/// Finds each `term(id, &[spellings], meaning)` of the glossary.
pub(super) fn terms(source: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    visit(tokenize(source)?, &mut |tokens| {
        if let [Ident(name), Group(arguments), ..] = tokens
            && name == "term"
            && let [Literal(id), rest @ ..] = arguments.stream().into_iter().collect::<Vec<_>>().as_slice()
        {
            let [_comma, _ampersand, Group(spellings), _, meaning, ..] = rest else {
                bail!("{id} needs a list of spellings")
            };
            let Some(meaning) = string(meaning) else { bail!("{id} needs its meaning as a string") };
            let spellings: Vec<_> =
                spellings.stream().into_iter().filter_map(|token| string(&token)).collect();
            messages.push(message(Some("spellings"), &spellings.join(", "), Some(SPELLINGS_NOTE)));
            messages.push(message(None, &meaning, Some(&format!("The glossary's explanation of {id}."))));
        }
        Ok(())
    })?;
    ensure!(!messages.is_empty(), "it has no term(id, &[spellings], meaning)");
    Ok(messages)
}

fn tokenize(source: &str) -> Result<TokenStream> {
    source
        .parse()
        .map_err(|error: proc_macro2::LexError| anyhow!("line {}: {error}", error.span().start().line))
}

/// Calls `look` at each token, with those that follow it. Leaves out tests and the definitions of macros.
fn visit(stream: TokenStream, look: &mut dyn FnMut(&[TokenTree]) -> Result<()>) -> Result<()> {
    let tokens: Vec<_> = stream.into_iter().collect();
    let mut is_skipping = false;
    for (index, token) in tokens.iter().enumerate() {
        if begins_test_or_macro_definition(&tokens[index..]) {
            is_skipping = true;
        }
        // A skipped item ends with its block in braces, a semicolon or a comma.
        match token {
            Group(group) if is_skipping => is_skipping = group.delimiter() != Delimiter::Brace,
            Punct(punctuation) if is_skipping => is_skipping = !matches!(punctuation.as_char(), ';' | ','),
            Group(group) => visit(group.stream(), look)?,
            _ => look(&tokens[index..])?,
        }
    }
    Ok(())
}

fn begins_test_or_macro_definition(tokens: &[TokenTree]) -> bool {
    match tokens {
        [Punct(hash), Group(attribute), ..] if hash.as_char() == '#' => {
            let attribute = attribute.stream().to_string().replace(' ', "");
            attribute == "cfg(test)" || attribute.starts_with("cfg(all(test,")
        }
        [Ident(name), ..] => name == "macro_rules",
        _ => false,
    }
}

fn string(token: &TokenTree) -> Option<String> {
    syn::parse2::<syn::LitStr>(token.clone().into()).ok().map(|string| string.value())
}
