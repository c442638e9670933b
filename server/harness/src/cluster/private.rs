//! Files that only this user may read, because they contain what clients wrote and what nodes log about it.

use std::fs::OpenOptions;

use mini_raft_node::platform::os;

/// Options for opening such a file for writing. A new file has these permissions from the start; an existing one keeps
/// its permissions.
pub fn options() -> OpenOptions {
    let mut options = os::private_file();
    options.create(true).write(true);
    options
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs::{self, Permissions};
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn a_new_file_is_private_and_an_old_one_keeps_its_permissions() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("file");
        let mode = || fs::metadata(&path).expect("it is there").permissions().mode() & 0o777;
        options().open(&path).expect("it is made");
        assert_eq!(mode(), 0o600);
        fs::set_permissions(&path, Permissions::from_mode(0o640)).expect("it is ours");
        options().open(&path).expect("it is opened");
        assert_eq!(mode(), 0o640);
    }
}
