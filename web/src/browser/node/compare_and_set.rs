//! A compare-and-set on a real cluster. Nodes compare ETags, not values, so it takes several requests.

use crate::browser::http::HttpAnswer;

/// Maximum number of writes. Behind a proxy that changes ETags, none succeeds.
const TRIES_MAX: u32 = 10;
/// An ETag that no value has. It stands in for one that a proxy has removed, so that the write keeps a condition.
const NO_ETAG: &str = "\"\"";
const NOT_FOUND: u16 = 404;
const PRECONDITION_FAILED: u16 = 412;

/// A request for the key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CasStep {
    /// Reads the value and its ETag.
    Read,
    /// Writes the new value if there is no such key.
    Create,
    /// Writes the new value if the key still has this ETag.
    Replace { etag: String },
}

/// Writes the new value if the key has the expected one, and returns the answer that decides it. `None` as soon as
/// `send` gets no answer.
pub(super) async fn compare_and_set(
    expected: &str,
    mut send: impl AsyncFnMut(CasStep) -> Option<HttpAnswer>,
) -> Option<HttpAnswer> {
    // As in a simulation, no expected value means that there must be no such key.
    if expected.is_empty() {
        return send(CasStep::Create).await;
    }
    let mut tries = 0;
    loop {
        let before = send(CasStep::Read).await?;
        // Nothing was compared, for example because the cluster has no majority.
        if !before.is_ok() && before.status != NOT_FOUND {
            return Some(before);
        }
        if !before.is_ok() || before.text != expected {
            return Some(HttpAnswer { status: PRECONDITION_FAILED, ..HttpAnswer::default() });
        }
        let answer =
            send(CasStep::Replace { etag: before.etag.unwrap_or_else(|| NO_ETAG.to_owned()) }).await?;
        tries += 1;
        // A failed precondition means that another client has written since the read. It may have written the expected
        // value again, so the loop compares once more.
        if answer.status != PRECONDITION_FAILED || tries == TRIES_MAX || is_outcome_unknown(&answer) {
            return Some(answer);
        }
    }
}

/// Behind a proxy that repeats requests, the "other client" may have been an earlier attempt of this very write.
fn is_outcome_unknown(answer: &HttpAnswer) -> bool {
    serde_json::from_str::<serde_json::Value>(&answer.text)
        .is_ok_and(|problem| problem["outcome"] == "unknown")
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    /// Returns the result and the steps if a node gives these answers, and then none. The ETag of an answer is the
    /// number of its step.
    fn play(expected: &str, answers: &[(u16, &str)]) -> (Option<(u16, String)>, Vec<CasStep>) {
        let (mut answers, mut steps) = (answers.iter(), Vec::new());
        let send = async |step| {
            steps.push(step);
            let &(status, text) = answers.next()?;
            Some(HttpAnswer {
                status,
                text: text.to_owned(),
                etag: Some(steps.len().to_string()),
                ..HttpAnswer::default()
            })
        };
        let polled = pin!(compare_and_set(expected, send)).poll(&mut Context::from_waker(Waker::noop()));
        let Poll::Ready(answer) = polled else { panic!("there is nothing to wait for") };
        (answer.map(|answer| (answer.status, answer.text)), steps)
    }

    #[wasm_bindgen_test]
    fn compare_and_set_fails_only_if_the_value_differs() {
        let in_doubt = r#"{"outcome":"unknown"}"#;
        let refusal = r#"{"outcome":"not_applied"}"#;
        for (answers, status, text) in [
            (&[(200, "Oslo"), (200, "")][..], 200, ""),
            (&[(200, "Bergen")], 412, ""),
            (&[(404, "there is no such key")], 412, ""),
            (&[(503, refusal)], 503, refusal),
            (&[(200, "Oslo"), (412, in_doubt), (200, "Bergen")], 412, in_doubt),
        ] {
            assert_eq!(play("Oslo", answers).0, Some((status, text.to_owned())), "{answers:?}");
        }
    }

    #[wasm_bindgen_test]
    fn compare_and_set_retries_with_the_new_etag_if_another_client_writes_the_same_value() {
        let (result, steps) = play("Oslo", &[(200, "Oslo"), (412, ""), (200, "Oslo"), (200, "")]);
        let replace = |etag: &str| CasStep::Replace { etag: etag.to_owned() };
        assert_eq!(result, Some((200, String::new())));
        assert_eq!(steps, [CasStep::Read, replace("1"), CasStep::Read, replace("3")]);
    }

    #[wasm_bindgen_test]
    fn compare_and_set_gives_up_if_no_etag_ever_matches() {
        let (result, steps) = play("Oslo", &[(200, "Oslo"), (412, "")].repeat(50));
        assert_eq!((result, steps.len()), (Some((412, String::new())), 20));
    }

    #[wasm_bindgen_test]
    fn a_write_without_an_answer_is_not_repeated() {
        let (result, steps) = play("Oslo", &[(200, "Oslo")]);
        assert_eq!((result, steps.len()), (None, 2));
    }

    #[wasm_bindgen_test]
    fn without_an_expected_value_the_key_must_not_exist() {
        assert_eq!(play("", &[(412, "")]), (Some((412, String::new())), vec![CasStep::Create]));
    }
}
