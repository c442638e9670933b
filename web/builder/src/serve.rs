//! Serves a built page, only to this machine.

use std::fs::File;
use std::path::{Component, Path};

use anyhow::{Result, anyhow};
use tiny_http::{Header, Response, ResponseBox, Server};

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
        // The browser may have closed the connection, which is not an error.
        let _ = match open(folder, request.url()) {
            Some(response) => request.respond(response),
            None => request.respond(Response::from_string("not found").with_status_code(404)),
        };
    }
}

/// Returns the response with the file for a URL. `None` for files outside the folder.
fn open(folder: &Path, url: &str) -> Option<ResponseBox> {
    let mut path = url.split(['?', '#']).next()?.to_owned();
    if path.ends_with('/') {
        path += "index.html";
    }
    let path = Path::new(path.trim_start_matches('/'));
    if !path.components().all(|part| matches!(part, Component::Normal(_))) {
        return None;
    }
    // The relative links of a folder's index need the slash.
    if folder.join(path).join("index.html").is_file() {
        let location = Header::from_bytes("location", format!("./{}/", path.file_name()?.to_str()?)).ok()?;
        return Some(Response::empty(307).with_header(location).boxed());
    }
    let kind = mime_guess::from_path(path).first()?;
    let kind = if kind.type_() == "text" { format!("{kind}; charset=utf-8") } else { kind.to_string() };
    let header = Header::from_bytes("content-type", kind).expect("the header is ASCII");
    Some(Response::from_file(File::open(folder.join(path)).ok()?).with_header(header).boxed())
}

#[cfg(test)]
mod tests {
    use std::{env, fs, process};

    use super::open;
    use crate::root;

    #[test]
    fn the_address_of_a_folder_gives_its_index() {
        let folder = env::temp_dir().join(format!("mini-raft-serve-{}", process::id()));
        fs::create_dir_all(folder.join("questions")).unwrap();
        fs::write(folder.join("index.html"), "1").unwrap();
        fs::write(folder.join("questions/index.html"), "22").unwrap();
        assert_eq!(open(&folder, "/?x=1").unwrap().data_length(), Some(1));
        assert_eq!(open(&folder, "/questions/").unwrap().data_length(), Some(2));
        let redirect = open(&folder, "/questions").unwrap();
        assert_eq!(redirect.status_code().0, 307);
        assert_eq!(redirect.headers()[0].to_string(), "location: ./questions/");
        fs::remove_dir_all(folder).unwrap();
    }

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
