//! The one order of all states and news.

/// How much a state or a piece of news matters, from the least to the most.
///
/// The effects of a fault may last for ever, so they rank below the passing steps of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// It is worth telling only because nothing else happens.
    Background,
    /// A link is broken.
    Link,
    /// A server cannot go on as usual.
    Server,
    /// A leader cannot commit.
    Leader,
    /// It happens all the time in a healthy cluster.
    Routine,
    /// The leader or the members change, a log is repaired, or the user gets a value.
    Change,
    /// The user or the scenario has done it.
    Action,
    Violation,
}
