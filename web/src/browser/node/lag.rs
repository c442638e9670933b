//! Notices when the page falls behind the cluster's event stream.

/// Maximum delay of the page behind the cluster, in milliseconds.
const LAG_MS_MAX: i64 = 3_000;

/// The delay of the stream's messages.
#[derive(Debug, Default)]
pub(super) struct Lag {
    /// The time on the node's clock from which the stream counts, in milliseconds since 1970.
    began_ms: i64,
    /// The shortest delay so far. The clocks of the node and the browser may differ, so only more than this counts.
    least_ms: Option<i64>,
}

impl Lag {
    /// Takes the lines of a message, and the time on the browser's clock. Returns whether the message is too late. The
    /// measurement then starts again.
    pub(super) fn is_too_late(&mut self, lines: &str, now_ms: i64) -> bool {
        self.began_ms = began_ms(lines).unwrap_or(self.began_ms);
        let Some(sent_us) = sent_us(lines) else { return false };
        let late_ms = now_ms - self.began_ms - sent_us / 1_000;
        let least_ms = self.least_ms.map_or(late_ms, |least_ms| least_ms.min(late_ms));
        let is_too_late = late_ms > least_ms + LAG_MS_MAX;
        self.least_ms = (!is_too_late).then_some(least_ms);
        is_too_late
    }
}

/// Reads the time at which the stream began. Only the first line of its first message has it.
fn began_ms(lines: &str) -> Option<i64> {
    let (_, rest) = lines.split('\n').next()?.split_once("\"began_ms\":")?;
    let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
    rest[..digits].parse().ok()
}

/// Reads the time of a message from its last line, which is `{"t_us":…,"ev":"now"}`.
fn sent_us(lines: &str) -> Option<i64> {
    lines.strip_suffix(",\"ev\":\"now\"}")?.rsplit_once(':')?.1.parse().ok()
}

#[cfg(test)]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::Lag;

    fn message(sent_ms: i64) -> String {
        format!("{{\"t_us\":7,\"ev\":\"crash\"}}\n{{\"t_us\":{},\"ev\":\"now\"}}", sent_ms * 1_000)
    }

    fn first_message(began_ms: i64) -> String {
        format!("{{\"ev\":\"start\",\"recorded\":{{\"began_ms\":{began_ms},\"nodes\":[]}}}}\n{}", message(0))
    }

    #[wasm_bindgen_test]
    fn a_message_is_late_compared_with_the_fastest_one_whatever_the_clocks_say() {
        for ahead_ms in [-60_000, 0, 60_000] {
            let (mut lag, zero_ms) = (Lag::default(), 1_000_000 + ahead_ms);
            assert!(!lag.is_too_late(&first_message(1_000_000), zero_ms + 500));
            assert!(!lag.is_too_late(&message(1_000), zero_ms + 1_100));
            assert!(!lag.is_too_late(&message(2_000), zero_ms + 5_100));
            assert!(lag.is_too_late(&message(3_000), zero_ms + 6_101));
            assert!(!lag.is_too_late(&message(4_000), zero_ms + 9_000), "the measurement starts again");
        }
    }

    #[wasm_bindgen_test]
    fn a_new_stream_counts_from_its_own_beginning() {
        let mut lag = Lag::default();
        assert!(!lag.is_too_late(&first_message(1_000), 1_000));
        assert!(!lag.is_too_late(&first_message(50_000), 50_000));
    }

    #[wasm_bindgen_test]
    fn a_message_without_a_time_is_not_late() {
        let mut lag = Lag::default();
        assert!(!lag.is_too_late(&first_message(1_000), 1_000));
        assert!(!lag.is_too_late("{\"t_us\":7,\"ev\":\"crash\"}", 99_000));
    }
}
