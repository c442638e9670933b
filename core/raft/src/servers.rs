//! A short list of servers, for refusals and reasons.

use std::fmt;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::ids::NodeId;

/// The maximum length of the list. It is enough for all servers of a cluster of nine except its leader.
const NAMED_MAX: usize = 8;

/// A list of at most eight servers. It is `Copy`, like the refusals and reasons that have it as a field.
///
/// If it is collected from more servers, it keeps the first eight.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Servers {
    ids: [NodeId; NAMED_MAX],
    count: u8,
}

impl Servers {
    /// Returns the servers, in the order in which they were given.
    pub fn as_slice(&self) -> &[NodeId] {
        &self.ids[..usize::from(self.count)]
    }
}

impl Default for Servers {
    fn default() -> Servers {
        Servers { ids: [NodeId(0); NAMED_MAX], count: 0 }
    }
}

impl FromIterator<NodeId> for Servers {
    fn from_iter<I: IntoIterator<Item = NodeId>>(ids: I) -> Servers {
        let mut servers = Servers::default();
        for (slot, id) in servers.ids.iter_mut().zip(ids) {
            *slot = id;
            servers.count += 1;
        }
        servers
    }
}

impl fmt::Debug for Servers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.as_slice()).finish()
    }
}

impl fmt::Display for Servers {
    /// Writes the servers as `node-1, node-2`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, id) in self.as_slice().iter().enumerate() {
            write!(f, "{}{id}", if position == 0 { "" } else { ", " })?;
        }
        Ok(())
    }
}

impl Serialize for Servers {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.as_slice().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Servers {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Servers, D::Error> {
        Ok(Vec::<NodeId>::deserialize(deserializer)?.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_keeps_the_first_eight_servers() {
        let servers: Servers = (1..20).map(NodeId).collect();
        assert_eq!(servers.as_slice(), (1..9).map(NodeId).collect::<Vec<_>>());
        assert_eq!(Servers::default().as_slice(), []);
    }

    #[test]
    fn servers_are_a_list_of_names_in_json() {
        let servers: Servers = [NodeId(2), NodeId(0)].into_iter().collect();
        assert_eq!(serde_json::to_string(&servers).expect("JSON"), r#"["node-2","node-0"]"#);
        assert_eq!(serde_json::from_str::<Servers>(r#"["node-2","node-0"]"#).expect("a list"), servers);
    }
}
