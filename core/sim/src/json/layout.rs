//! Formats JSON for people who read and edit it.

/// Formats a compact JSON object: each of its fields gets a line. In a list of objects, each object gets one, too,
/// and so does each server of `initial`.
pub(crate) fn spread(json: &str) -> String {
    let mut out = String::with_capacity(json.len() * 2);
    let mut depth = 0;
    let mut in_string = false;
    let mut escaped = false;
    // Whether each object of the open list or object at depth 2 gets a line.
    let mut has_lines = false;
    let mut chars = json.chars().peekable();
    while let Some(char) = chars.next() {
        let next = chars.peek().copied();
        if in_string {
            out.push(char);
            // Only a quote that is not escaped ends the string.
            in_string = escaped || char != '"';
            escaped = char == '\\' && !escaped;
            continue;
        }
        match char {
            '"' => {
                in_string = true;
                out.push(char);
            }
            '{' | '[' => {
                depth += 1;
                out.push(char);
                if depth == 2 {
                    has_lines = (char == '[' && next == Some('{')) || out.ends_with("\"initial\": {");
                }
                let is_empty = matches!(next, Some('}' | ']'));
                if !is_empty {
                    out.push_str(space_inside(char, depth, has_lines));
                }
            }
            '}' | ']' => {
                let is_empty = out.ends_with(['{', '[']);
                if !is_empty {
                    out.push_str(space_inside(char, depth, has_lines));
                }
                depth -= 1;
                out.push(char);
            }
            ',' => out.push_str(match depth {
                1 => ",\n  ",
                2 if has_lines => ",\n    ",
                _ => ", ",
            }),
            ':' => out.push_str(": "),
            other => out.push(other),
        }
    }
    out.push('\n');
    out
}

/// Returns the white space between a bracket and its content. The outermost object has depth 1.
fn space_inside(bracket: char, depth: i32, has_lines: bool) -> &'static str {
    match (bracket, depth) {
        ('{' | '[', 1) => "\n  ",
        ('}' | ']', 1) => "\n",
        ('{' | '[', 2) if has_lines => "\n    ",
        ('}' | ']', 2) if has_lines => "\n  ",
        // Everything else stays on one line: `{ "a": [1, 2] }`.
        ('{' | '}', _) => " ",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_and_objects_have_lines_of_their_own() {
        let json = r#"{"a":"x,{\"\\","b":[1,[2,3]],"c":{"d":[],"e":{}},"steps":[{"at":1,"n":["p","q"]},{"at":2}],"f":[],"g":[{}]}"#;
        let expected = r#"{
  "a": "x,{\"\\",
  "b": [1, [2, 3]],
  "c": { "d": [], "e": {} },
  "steps": [
    { "at": 1, "n": ["p", "q"] },
    { "at": 2 }
  ],
  "f": [],
  "g": [
    {}
  ]
}
"#;
        assert_eq!(spread(json), expected);
        let same = |text: &str| serde_json::from_str::<serde_json::Value>(text).expect("JSON");
        assert_eq!(same(&spread(json)), same(json));
    }
}
