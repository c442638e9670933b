//! Serves a built page, only to this machine.

use std::fs::File;
use std::path::{Component, Path};

use anyhow::{Result, anyhow};
use tiny_http::{Header, Response, Server};

/// Opens the port. This comes before the build, which takes minutes, so that a port in use is reported at once.
pub(crate) fn listen(port: u16) -> Result<Server> {
    Server::http(("127.0.0.1", port)).map_err(|error| {
        anyhow!("port {port} cannot be used ({error}): end what listens there, or choose another port")
    })
}

/// Answers requests for the files in `folder` until the process ends.
pub(crate) fn serve(server: &Server, folder: &Path) -> Result<()> {
    println!("the page is at http://{} (Ctrl+C ends this)", server.server_addr());
    loop {
        let request = server.recv()?;
        let takes_gzip = request.headers().iter().any(|header| {
            header.field.equiv("accept-encoding")
                && header.value.as_str().split(',').any(|name| name.trim() == "gzip")
        });
        // The browser may have closed the connection, which is no error.
        let _ = match open(folder, request.url(), takes_gzip) {
            Some(response) => request.respond(response),
            None => request.respond(Response::from_string("not found").with_status_code(404)),
        };
    }
}

/// Returns the response with the file for a URL, or with its compressed copy. `None` for files outside the folder.
fn open(folder: &Path, url: &str, takes_gzip: bool) -> Option<Response<File>> {
    let path = url.split(['?', '#']).next()?.trim_start_matches('/');
    let path = Path::new(if path.is_empty() { "index.html" } else { path });
    if !path.components().all(|part| matches!(part, Component::Normal(_))) {
        return None;
    }
    let kind = mime_guess::from_path(path).first()?;
    let kind = if kind.type_() == "text" { format!("{kind}; charset=utf-8") } else { kind.to_string() };
    let header = |name: &str, value: &str| Header::from_bytes(name, value).expect("the header is ASCII");
    let file = folder.join(path);
    let response = match File::open(file.with_added_extension("gz")) {
        Ok(copy) if takes_gzip => Response::from_file(copy).with_header(header("content-encoding", "gzip")),
        _ => Response::from_file(File::open(file).ok()?),
    };
    Some(response.with_header(header("content-type", &kind)).with_header(header("vary", "accept-encoding")))
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use super::open;
    use crate::root;

    #[test]
    fn only_files_of_the_folder_are_served() {
        let folder = root().join("web/assets");
        let response = open(&folder, "/start.js?x=1", true).unwrap();
        assert_eq!(response.headers()[0].to_string(), "content-type: text/javascript; charset=utf-8");
        for url in ["/../offline/sw.js", "//etc/passwd", "/missing.js", "/"] {
            assert!(open(&folder, url, true).is_none(), "{url}");
        }
    }

    #[test]
    fn only_a_browser_that_takes_gzip_gets_the_compressed_copy() {
        let folder = env::temp_dir().join(format!("mini-raft-serve-{}", process::id()));
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join("index.html"), "plain").unwrap();
        fs::write(folder.join("index.html.gz"), "gz").unwrap();
        for (takes_gzip, length) in [(false, 5), (true, 2)] {
            let response = open(&folder, "/", takes_gzip).unwrap();
            assert_eq!(response.data_length(), Some(length));
            assert_eq!(response.headers().iter().any(|it| it.field.equiv("content-encoding")), takes_gzip);
        }
        fs::remove_dir_all(folder).unwrap();
    }
}
