//! How much memory this process may use, and how it gives memory back.

use std::path::Path;

use super::os;

/// The memory that is assumed where the system tells nothing.
const ASSUMED: u64 = 2 << 30;

/// Address space that holds no data: the program, the stacks of the threads, and 64 MiB that glibc reserves for each.
const ADDRESSES_WITHOUT_DATA: u64 = 512 << 20;

/// Makes glibc return large blocks to the system when they are freed. By default it soon takes them from its heap,
/// which shrinks only at its end, so a node would keep the memory of deleted values.
///
/// Safe code can set this only in the environment, which glibc reads at the start. So this replaces the process with
/// the same command: call it before anything else. It returns if that was done already, if it fails, if the program
/// was called by another name than its file's, or if the operator has set `GLIBC_TUNABLES`.
///
/// Other allocators need none of this.
pub fn tune_allocator() {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    {
        use std::env;
        use std::os::unix::process::CommandExt;

        const VARIABLE: &str = "GLIBC_TUNABLES";
        const TUNABLES: &str = "glibc.malloc.mmap_threshold=131072:glibc.malloc.trim_threshold=16777216";
        // glibc hides its own variable from a program with capabilities, which would then start again and again.
        const DONE: &str = "_MINI_RAFT_ALLOCATOR_TUNED";
        let mut args = env::args_os();
        if [VARIABLE, DONE].iter().all(|name| env::var_os(name).is_none())
            && let (Ok(program), Some(name)) = (env::current_exe(), args.next())
            // Otherwise a loader or an emulator may run this program, and be what the system calls the program.
            && program.file_name() == Path::new(&name).file_name()
        {
            let mut again = std::process::Command::new(program);
            let _ = again.arg0(name).args(args).env(VARIABLE, TUNABLES).env(DONE, "1").exec();
        }
    }
}

/// The least of the limits of this process, in bytes: those of its control groups, `ulimit -d` and `ulimit -v`, and
/// half of the machine's memory, which it shares with others.
pub(crate) fn allowance() -> u64 {
    let limits = [
        of_control_groups(|path| std::fs::read_to_string(path).ok()),
        os::data_limit(),
        os::address_limit().map(|bytes| bytes.saturating_sub(ADDRESSES_WITHOUT_DATA)),
        os::physical_memory().map(|bytes| bytes / 2),
    ];
    limits.into_iter().flatten().min().unwrap_or(ASSUMED)
}

/// The least limit of this process's control group and of those above it (Linux, cgroup v1 and v2). A container may see
/// its own group as the root, whatever path the process is told.
fn of_control_groups(read: impl Fn(&Path) -> Option<String>) -> Option<u64> {
    let mut limits = Vec::new();
    for line in read(Path::new("/proc/self/cgroup"))?.lines() {
        // A line reads `0::/system.slice/raft.service` in v2, and `4:memory:/docker/abc` in v1.
        let [_, controllers, group] = line.splitn(3, ':').collect::<Vec<_>>()[..] else { continue };
        let (root, files): (_, &[_]) = if controllers.is_empty() {
            ("/sys/fs/cgroup", &["memory.max", "memory.high"])
        } else if controllers.split(',').any(|name| name == "memory") {
            ("/sys/fs/cgroup/memory", &["memory.limit_in_bytes"])
        } else {
            continue;
        };
        for group in Path::new(group.trim_start_matches('/')).ancestors() {
            let texts = files.iter().filter_map(|file| read(&Path::new(root).join(group).join(file)));
            // "max" is not a number, and means that there is no limit.
            limits.extend(texts.filter_map(|text| text.trim().parse::<u64>().ok()));
        }
    }
    limits.into_iter().min()
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    fn limit(groups: &str, files: &[(&str, &str)]) -> Option<u64> {
        of_control_groups(|path| match path.strip_prefix("/sys/fs/cgroup") {
            Ok(path) => files.iter().find(|(name, _)| Path::new(name) == path).map(|it| it.1.to_owned()),
            Err(_) => Some(groups.to_owned()),
        })
    }

    #[test]
    fn the_lowest_memory_limit_of_a_cgroup_and_its_parents_counts() {
        let service = "0::/system.slice/raft.service\n";
        let own = ("system.slice/raft.service/memory.max", "max\n");
        assert_eq!(limit(service, &[own]), None);
        assert_eq!(limit(service, &[own, ("system.slice/memory.max", "900\n")]), Some(900));
        let high = ("system.slice/raft.service/memory.high", "700\n");
        assert_eq!(limit(service, &[high, ("system.slice/memory.max", "900\n")]), Some(700));
        assert_eq!(limit("0::/\n", &[("memory.max", "500\n")]), Some(500), "a container");
        let first_version = "5:cpu,cpuacct:/other\n4:memory:/docker/abc\n0::/\n";
        assert_eq!(limit(first_version, &[("memory/memory.limit_in_bytes", "300\n")]), Some(300));
    }
}
