//! Sites: names for groups of servers that stand in one place. They are not part of a scenario or its run.

use mini_raft_protocol::NodeId;
use mini_raft_sim::scenario::Mistakes;
use mini_raft_sim::scenario::fields::{self, Field, Object};
use serde_json::{Value, json};

/// The most `sites` of a run.
const SITES: usize = 4;
/// The longest `name`, in characters. It must fit into a corner of the stage.
const NAME_CHARS: usize = 10;

/// A place with servers, such as a data centre.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    /// Its name, as the file has it.
    pub name: String,
    /// The servers that stand there.
    pub servers: Vec<NodeId>,
}

/// Writes sites as the field `sites` has them.
pub fn to_json(sites: &[Site]) -> Value {
    let mut list = Vec::new();
    for site in sites {
        let servers: Vec<String> = site.servers.iter().map(NodeId::to_string).collect();
        list.push(json!({ "name": site.name, "servers": servers }));
    }
    Value::Array(list)
}

/// Reads the value of a field `sites`, for a scenario with this number of nodes.
///
/// # Errors
/// Returns the mistakes if it is not a list of sites, or if a node is not in exactly one of them.
pub fn from_json(sites: &Value, nodes: u32) -> Result<Vec<Site>, Mistakes> {
    let file = json!({ "version": 1, "nodes": nodes, "sites": sites });
    fields::file(&file, 1, |object| {
        let nodes = object.required("nodes").value.as_u64()?;
        Some(read(object, nodes as u32))
    })
}

/// Reads the optional field `sites` of an object whose scenario has this number of nodes.
pub fn read(object: &Object<'_>, nodes: u32) -> Vec<Site> {
    let Some(field) = object.given("sites") else { return Vec::new() };
    let Some(sites) = field.one_or_more(SITES, |field| site(field, nodes)) else { return Vec::new() };
    for id in (0..nodes).map(NodeId) {
        let mentions = sites.iter().flat_map(|site| &site.servers).filter(|server| **server == id).count();
        if mentions != 1 {
            return field.wrong(format!("{id} must be in exactly one site")).unwrap_or_default();
        }
    }
    if sites.len() < 2 {
        return field.wrong("give at least two sites").unwrap_or_default();
    }
    sites
}

fn site(field: &Field<'_>, nodes: u32) -> Option<Site> {
    let object = field.object()?;
    let name = object.required("name").words(1..=NAME_CHARS);
    let servers = object.required("servers").one_or_more(nodes as usize, |field| {
        let id = field.value.as_str().and_then(|name| name.parse::<NodeId>().ok());
        id.filter(|id| id.0 < nodes).or_else(|| field.wrong_type("a node by its id"))
    });
    object.refuse_others();
    Some(Site { name: name?.to_owned(), servers: servers? })
}
