//! The properties that the checks judge, with their names.

use std::fmt;

/// Marks English that the page translates.
macro_rules! translatable {
    ($words:literal) => {
        $words
    };
}

macro_rules! properties {
    ($($variant:ident, $name:literal, $section:expr, $about:expr;)*) => {
        /// A property that every run must have.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Property {
            $(#[doc = concat!($about, " (", $section, ")")] $variant,)*
        }

        impl Property {
            /// All properties, those of Figure 3 first.
            pub const ALL: &'static [Property] = &[$(Property::$variant,)*];

            /// Returns the name in traces and scenarios.
            pub fn name(self) -> &'static str {
                match self { $(Property::$variant => $name,)* }
            }

            /// Returns the section that states the property.
            pub fn section(self) -> &'static str {
                match self { $(Property::$variant => $section,)* }
            }

            /// Returns the property in one sentence.
            pub fn about(self) -> &'static str {
                match self { $(Property::$variant => $about,)* }
            }
        }
    };
}

properties! {
    ElectionSafety, "election-safety", translatable!("§5.2, Figure 3"),
        translatable!("At most one leader is elected in a term.");
    LeaderAppendOnly, "leader-append-only", translatable!("§5.3, Figure 3"),
        translatable!("A leader never overwrites or deletes entries in its own log; it only appends.");
    LogMatching, "log-matching", translatable!("§5.3, Figure 3"),
        translatable!("If two logs have an entry with the same index and term, they are the same up to this entry.");
    LeaderCompleteness, "leader-completeness", translatable!("§5.4, Figure 3"),
        translatable!("An entry that was committed in a term is in the logs of the leaders of all later terms.");
    StateMachineSafety, "state-machine-safety", translatable!("§5.4.3, Figure 3"),
        translatable!("No two servers apply different entries at the same index, or reach different states there.");
    VoteOnce, "vote-once", translatable!("§5.2, Figure 2"),
        translatable!("A server votes for at most one candidate in a term.");
    TermMonotonic, "term-monotonic", translatable!("§5.1, Figure 2"),
        translatable!("The term of a server never goes back.");
    CommitMonotonic, "commit-monotonic", translatable!("Figure 2"),
        translatable!("While a server runs, its commit index never decreases, and it applies all entries in order.");
    Durability, "durability", translatable!("§5.1, Figure 2"),
        translatable!("A vote or an entry that was acknowledged is on disk, and a committed entry is on the disks of a majority.");
    Linearizability, "linearizability", "§8",
        translatable!("For each key, clients see what a single copy would show them: every operation takes effect at one moment between its beginning and its end.");
    ExactlyOnce, "exactly-once", translatable!("§8, thesis 6.3"),
        translatable!("A client's request is applied at most once, and its client is told what came of it then.");
}

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The five properties of Figure 3 come first, in its order, and each property has a unique name.
    #[test]
    fn the_properties_of_figure_3_come_first() {
        let of_figure_3 =
            Property::ALL.iter().take_while(|property| property.section().ends_with("Figure 3")).count();
        assert_eq!(of_figure_3, 5);
        let rest = &Property::ALL[of_figure_3..];
        assert!(rest.iter().all(|property| !property.section().contains("Figure 3")));
        for (position, property) in Property::ALL.iter().enumerate() {
            assert!(property.about().ends_with('.'), "{property}");
            let namesake = Property::ALL.iter().position(|other| other.to_string() == property.name());
            assert_eq!(namesake, Some(position));
        }
    }
}
