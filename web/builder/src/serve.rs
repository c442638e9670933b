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
        // The browser may have closed the connection, which is no error.
        let _ = match open(folder, request.url()) {
            Some(response) => request.respond(response),
            None => request.respond(Response::from_string("not found").with_status_code(404)),
        };
    }
}

/// Returns the response with the file for a URL. `None` for files outside the folder.
fn open(folder: &Path, url: &str) -> Option<Response<File>> {
    let path = url.split(['?', '#']).next()?.trim_start_matches('/');
    let path = Path::new(if path.is_empty() { "index.html" } else { path });
    if !path.components().all(|part| matches!(part, Component::Normal(_))) {
        return None;
    }
    let kind = mime_guess::from_path(path).first()?;
    let kind = if kind.type_() == "text" { format!("{kind}; charset=utf-8") } else { kind.to_string() };
    let header = Header::from_bytes("content-type", kind).expect("the header is ASCII");
    Some(Response::from_file(File::open(folder.join(path)).ok()?).with_header(header))
}

#[cfg(test)]
mod tests {
    use super::open;
    use crate::root;

    #[test]
    fn only_files_of_the_folder_are_served() {
        let folder = root().join("web/assets");
        let response = open(&folder, "/start.js?x=1").unwrap();
        assert_eq!(response.headers()[0].to_string(), "content-type: text/javascript; charset=utf-8");
        for url in ["/../offline/sw.js", "//etc/passwd", "/missing.js", "/"] {
            assert!(open(&folder, url).is_none(), "{url}");
        }
    }
}
