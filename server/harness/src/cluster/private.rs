//! Files that only this user may read, because they contain what clients wrote and what nodes log about it.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::Path;

use mini_raft_node::platform::os;

/// Options for opening such a file for writing. A new file has these permissions from the start; an existing one keeps
/// its permissions.
pub fn options() -> OpenOptions {
    let mut options = os::private_file();
    options.create(true).write(true);
    options
}

/// Opens such a file for writing, and empties it if it exists.
///
/// # Errors
/// If the file cannot be written.
pub fn create(path: &Path) -> io::Result<File> {
    options().truncate(true).open(path)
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
        create(&path).expect("it is made");
        assert_eq!(mode(), 0o600);
        fs::set_permissions(&path, Permissions::from_mode(0o640)).expect("it is ours");
        fs::write(&path, "old").expect("it is written");
        create(&path).expect("it is emptied");
        assert_eq!((mode(), fs::read(&path).expect("it is read")), (0o640, Vec::new()));
    }
}
