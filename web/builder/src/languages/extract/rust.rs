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
        let [Ident(name), Punct(sign), Group(arguments), ..] = tokens else { return Ok(()) };
        if sign.as_char() != '!' || !MARKS.iter().any(|mark| name == mark) {
            return Ok(());
        }
        let linenum = name.span().start().line;
        let arguments = Vec::from_iter(arguments.stream());
        let (context, words) = match &arguments[..] {
            [context, Punct(arrow), _, words @ ..] if arrow.as_char() == '=' => (string(context), words),
            words => (None, words),
        };
        let english = |index: usize| match words.get(index).and_then(string) {
            Some(english) if !english.is_empty() => Ok(english),
            _ => bail!("line {linenum}: {name}! needs its words as a string that is not empty"),
        };
        let msgid_plural = (name == "trn").then(|| english(2)).transpose()?;
        messages.push(POEntry { msgid_plural, linenum, ..message(context.as_deref(), &english(0)?, None) });
        Ok(())
    })?;
    Ok(with_notes(source, messages))
}

/// Finds each `term(id, &[spellings], meaning)` of the glossary.
pub(super) fn terms(source: &str) -> Result<Vec<POEntry>> {
    let mut messages = Vec::new();
    visit(tokenize(source)?, &mut |tokens| {
        if let [Ident(name), Group(arguments), ..] = tokens
            && name == "term"
            && let [Literal(id), rest @ ..] = &Vec::from_iter(arguments.stream())[..]
        {
            let [_, _, Group(spellings), _, meaning, ..] = rest else {
                bail!("{id} needs a list of spellings")
            };
            let Some(meaning) = string(meaning) else { bail!("{id} needs its meaning as a string") };
            let spellings = Vec::from_iter(spellings.stream().into_iter().filter_map(|token| string(&token)));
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
    let tokens = Vec::from_iter(stream);
    let mut is_skipping = false;
    for (index, token) in tokens.iter().enumerate() {
        is_skipping |= match &tokens[index..] {
            [Punct(sign), Group(attribute), ..] if sign.as_char() == '#' => {
                let attribute = attribute.stream().to_string().replace(' ', "");
                attribute == "cfg(test)" || attribute.starts_with("cfg(all(test,")
            }
            [Ident(name), ..] => name == "macro_rules",
            _ => false,
        };
        match token {
            Group(group) if is_skipping => is_skipping = group.delimiter() != Delimiter::Brace,
            Punct(sign) if is_skipping => is_skipping = !matches!(sign.as_char(), ';' | ','),
            Group(group) => visit(group.stream(), look)?,
            _ => look(&tokens[index..])?,
        }
    }
    Ok(())
}

fn string(token: &TokenTree) -> Option<String> {
    syn::parse2::<syn::LitStr>(token.clone().into()).ok().map(|string| string.value())
}
