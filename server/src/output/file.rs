//! Writes a file that the user has named, so that a failure or an interruption does not destroy an earlier one.
//!
//! [`OutputFile::open`] checks the path before the work begins. The content goes to a draft beside the file, which
//! [`OutputFile::finish`] renames. Where nothing can be lost, as in a pipe or a new trace, it is written directly.
//!
//! After the rename, another hard link to the replaced file keeps the earlier content. In a write-protected
//! folder, where no rename is possible, any file but a backup or a recording is overwritten in place.

use std::fs::{self, File, Metadata};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail, ensure};
use mini_raft_node::platform::os;
use mini_raft_node::storage::{Files, RealFiles};
use tempfile::NamedTempFile;

use super::pipe;

/// Maximum length of a chain of symbolic links, as in Linux.
const LINKS_MAX: usize = 40;

/// What a file holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    /// A result, which appears only when it is complete.
    Report,
    /// Lines that somebody may follow while they are written.
    Trace,
    /// A trace with the data of clients.
    Recording,
    Backup,
}

impl Content {
    /// Whether it is always a new file, which only this user may read. The permissions of an earlier file would not do:
    /// without its access control list, they may let its group read.
    fn is_private(self) -> bool {
        matches!(self, Content::Recording | Content::Backup)
    }
}

/// Dropping it before [`finish`](Self::finish) leaves the earlier file as it was.
pub(crate) struct OutputFile {
    /// The path as the user wrote it.
    name: PathBuf,
    /// The path after following symbolic links.
    path: PathBuf,
    content: Content,
    sink: Sink,
    /// Whether `open` has created the file, and nothing has been written to it.
    is_placeholder: bool,
}

enum Sink {
    Direct(Box<dyn Write>),
    /// The first write creates the draft, so that a command that is killed during its work leaves none.
    Draft(Option<NamedTempFile>),
}

impl OutputFile {
    /// Checks that the file can be written, and is not among the files `in_use`: the command's inputs and other outputs.
    /// A node's data directory among them stands for all its files.
    pub(crate) fn open(name: &Path, content: Content, in_use: &[PathBuf]) -> anyhow::Result<OutputFile> {
        let mut output = OutputFile::new(name, content, Sink::Draft(None));
        output.prepare(in_use).with_context(|| output.cannot_write())?;
        Ok(output)
    }

    /// Like [`open`](Self::open), but `-` stands for standard output.
    pub(crate) fn open_or_stdout(
        name: &str,
        content: Content,
        in_use: &[PathBuf],
    ) -> anyhow::Result<OutputFile> {
        if name == "-" {
            return Ok(OutputFile::new(
                Path::new("standard output"),
                content,
                Sink::Direct(pipe::trace_to_stdout()),
            ));
        }
        OutputFile::open(Path::new(name), content, in_use)
    }

    pub(crate) fn name(&self) -> &Path {
        &self.name
    }

    /// Whether a draft would stay behind if the process ended in the middle of writing.
    pub(crate) fn uses_draft(&self) -> bool {
        matches!(self.sink, Sink::Draft(_))
    }

    /// The context for an error of a write.
    pub(crate) fn cannot_write(&self) -> String {
        format!("cannot write to {}", self.name.display())
    }

    /// Writes the whole content.
    pub(crate) fn save(mut self, text: &str) -> anyhow::Result<()> {
        self.write_all(text.as_bytes()).with_context(|| self.cannot_write())?;
        self.finish()
    }

    /// Replaces the earlier file by what was written.
    pub(crate) fn finish(mut self) -> anyhow::Result<()> {
        self.flush().with_context(|| self.cannot_write())?;
        if let Sink::Draft(draft) = &mut self.sink
            && let Some(draft) = draft.take()
        {
            self.replace_by(draft).with_context(|| self.cannot_write())?;
        }
        if self.content == Content::Backup {
            let synced = RealFiles::at(folder_of(&self.path)).sync_dir("");
            synced.with_context(|| {
                format!("{} is written, but a power failure may undo that", self.name.display())
            })?;
        }
        Ok(())
    }

    fn new(name: &Path, content: Content, sink: Sink) -> OutputFile {
        OutputFile { name: name.to_owned(), path: name.to_owned(), content, sink, is_placeholder: false }
    }

    /// Checks the path, and decides whether to write directly.
    fn prepare(&mut self, in_use: &[PathBuf]) -> anyhow::Result<()> {
        if let Some(other) = in_use.iter().find(|other| is_same_file(&self.name, other)) {
            bail!(
                "it is the same file as {}, which this command uses too; name another file",
                other.display()
            );
        }
        // `backup` itself refuses to replace anything but a backup.
        if self.content != Content::Backup
            && let Some(folder) = in_use.iter().find(|folder| exists_within(&self.name, folder))
        {
            bail!("it is a file of the data directory {}; name another file", folder.display());
        }
        self.path = follow_links(&self.name)?;
        // The command's report would overwrite the content. A user who names `/dev/stdout` itself wants both there.
        let takes_report = !is_descriptor(&self.path) && is_same_file(&self.path, Path::new("/dev/stdout"));
        ensure!(!takes_report, "it is the same file as standard output; name another file");
        self.choose_sink()
    }

    /// Switches to writing directly where a draft is impossible or unwanted. Otherwise, checks that a draft can be
    /// created.
    fn choose_sink(&mut self) -> anyhow::Result<()> {
        // A user may follow a trace with `tail -f`, which would not see the draft.
        let can_be_followed = matches!(self.content, Content::Trace | Content::Recording);
        match fs::metadata(&self.path) {
            // A backup is always a new file, so it is never written into the earlier one.
            Ok(earlier) if self.content == Content::Backup => {
                // A rename ignores the file's permissions. So does root, who often makes the backups.
                ensure!(!earlier.permissions().readonly(), "it is write-protected; name another file");
                File::options().append(true).open(&self.path)?;
            }
            Ok(earlier) => {
                // This also refuses a folder, and a write-protected file, which a rename would replace.
                let file = File::options().append(true).open(&self.path)?;
                // A rename would not reach the reader of a pipe, a device or an open descriptor.
                let is_stream = !earlier.is_file() || is_descriptor(&self.path);
                if is_stream || (self.content == Content::Trace && earlier.len() == 0) {
                    self.sink = Sink::Direct(Box::new(file));
                    return Ok(());
                }
            }
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(error.into()),
            // There is no earlier file to protect.
            Err(_) if can_be_followed => {
                self.sink = Sink::Direct(Box::new(create_new(&self.path, self.content)?));
                self.is_placeholder = true;
                return Ok(());
            }
            Err(_) => {
                let path = self.path.to_string_lossy();
                ensure!(!path.ends_with(std::path::is_separator), "it names a folder, not a file");
            }
        }
        // Fail now, and not after the work. This trial draft is deleted at once.
        match create_draft(&self.path, self.content) {
            Ok(_) => Ok(()),
            // The error's own text names the draft, which the user has never heard of.
            Err(error) => {
                Err(anyhow!("cannot create a file in {}: {}", folder_of(&self.path).display(), error.kind()))
            }
        }
    }

    fn writer(&mut self) -> io::Result<&mut dyn Write> {
        Ok(match &mut self.sink {
            Sink::Direct(stream) => stream,
            Sink::Draft(Some(draft)) => draft.as_file_mut(),
            Sink::Draft(draft @ None) => draft.insert(create_draft(&self.path, self.content)?).as_file_mut(),
        })
    }

    fn replace_by(&self, draft: NamedTempFile) -> io::Result<()> {
        use ErrorKind::{CrossesDevices, PermissionDenied, ReadOnlyFilesystem, ResourceBusy};

        draft.as_file().sync_all()?;
        let Err(failure) = draft.persist(&self.path) else { return Ok(()) };
        // Some files can be written, but not replaced: one in a protected folder, or one that a container has mounted.
        let is_fixed = matches!(
            failure.error.kind(),
            CrossesDevices | PermissionDenied | ReadOnlyFilesystem | ResourceBusy
        );
        if !is_fixed || self.content.is_private() {
            return Err(failure.error);
        }
        let Err(error) = copy_into(&failure.file, &self.path) else { return Ok(()) };
        // The failed copy may have damaged the file, so keep the draft, and name it in the error.
        let (_, kept) = failure.file.keep()?;
        Err(io::Error::new(error.kind(), format!("{error}; the complete content is in {}", kept.display())))
    }
}

fn copy_into(draft: &NamedTempFile, path: &Path) -> io::Result<()> {
    let mut complete = draft.reopen()?;
    let mut file = File::create(path)?;
    io::copy(&mut complete, &mut file)?;
    file.sync_all()
}

impl Write for OutputFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.writer()?.write(bytes)?;
        self.is_placeholder = false;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer()?.flush()
    }
}

impl Drop for OutputFile {
    fn drop(&mut self) {
        // Another command may have filled the file meanwhile.
        if self.is_placeholder && fs::metadata(&self.path).is_ok_and(|file| file.len() == 0) {
            let _ = fs::remove_file(&self.path);
        }
    }
}

fn create_new(path: &Path, content: Content) -> io::Result<File> {
    let mut options = if content.is_private() { os::private_file() } else { File::options() };
    options.write(true).create_new(true).open(path)
}

fn create_draft(path: &Path, content: Content) -> io::Result<NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".mini-raft-draft-");
    let earlier = match fs::metadata(path) {
        Ok(earlier) if !content.is_private() => earlier,
        _ => return builder.make_in(folder_of(path), |draft| create_new(draft, content)),
    };
    match builder.tempfile_in(folder_of(path)) {
        Ok(draft) => {
            inherit_access(draft.as_file(), &earlier);
            Ok(draft)
        }
        Err(error) if matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem) => {
            builder.tempfile()
        }
        Err(error) => Err(error),
    }
}

/// Not every user and file system can do this. The draft then stays private.
fn inherit_access(draft: &File, earlier: &Metadata) {
    #[cfg(unix)]
    {
        use std::os::unix::fs::{MetadataExt, fchown};
        let _ = fchown(draft, None, Some(earlier.gid()));
        let _ = fchown(draft, Some(earlier.uid()), None);
    }
    let _ = draft.set_permissions(earlier.permissions());
}

/// Unlike `canonicalize`, this also follows a link to a file that does not exist yet.
fn follow_links(name: &Path) -> io::Result<PathBuf> {
    let mut path = name.to_owned();
    for _ in 0..LINKS_MAX {
        if !path.is_symlink() || is_descriptor(&path) {
            break;
        }
        path = folder_of(&path).join(path.read_link()?);
    }
    Ok(path)
}

/// Whether the path stands for a file that is open already, as the target of `/dev/stdout` does.
fn is_descriptor(path: &Path) -> bool {
    folder_of(path)
        .canonicalize()
        .is_ok_and(|folder| folder.starts_with("/proc") || folder == Path::new("/dev/fd"))
}

fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.is_empty()).unwrap_or(Path::new("."))
}

fn exists_within(file: &Path, folder: &Path) -> bool {
    let (Ok(file), Ok(folder)) = (file.canonicalize(), folder.canonicalize()) else { return false };
    folder.is_dir() && file.starts_with(folder)
}

/// Whether both paths lead to one regular file. A terminal may well be both input and output.
fn is_same_file(one: &Path, other: &Path) -> bool {
    one.is_file() && identity(one).is_some_and(|one| Some(one) == identity(other))
}

#[cfg(unix)]
fn identity(path: &Path) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt;
    fs::metadata(path).ok().map(|file| (file.dev(), file.ino()))
}

#[cfg(not(unix))]
fn identity(path: &Path) -> Option<PathBuf> {
    path.canonicalize().ok()
}
