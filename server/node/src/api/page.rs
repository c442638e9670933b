//! `/`: the visualizer, built into this binary.

use std::borrow::Cow;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use data_encoding::HEXLOWER;

use super::App;
use super::etag::{self, ConditionalRead};
use super::problem::Problem;

/// Looks up a file of the built page by its path.
pub type PageFiles = fn(&str) -> Option<PageFile>;

pub struct PageFile {
    pub content: Cow<'static, [u8]>,
    /// The hash of its bytes.
    pub sha256: [u8; 32],
}

/// The encodings in which the build stores copies of the page's files, the smallest first: the name in HTTP, and the
/// ending of the copy. Over plain HTTP, browsers accept Brotli only from localhost.
const ENCODINGS: [(&str, &str); 2] = [("br", "br"), ("gzip", "gz")];

/// The answer to `/` if this binary was built without the page.
const WITHOUT_PAGE: &str = "<!doctype html><html lang=\"en\"><title>Mini-Raft</title><p>This binary was built without the \
     visualizer. Build the page first, with <code>make build</code>, then the server again. Meanwhile: \
     <a href=\"/v1/status\">status</a>, <a href=\"/metrics\">metrics</a>, <a href=\"/v1/openapi.json\">API</a>.</html>";

/// Serves a file of the page, or 404. The header `Served-By` tells the page that it comes from a node, so that it shows
/// the cluster of that node. The header `Raft-Chaos` tells it that it may cause faults.
pub(super) async fn file(State(app): State<App>, request: Request) -> Response {
    let mut response = guarded_file(app.page, &request);
    let headers = response.headers_mut();
    headers.insert("served-by", app.served_by());
    if app.identity.chaos {
        headers.insert("raft-chaos", HeaderValue::from_static("on"));
    }
    response
}

/// Serves the page without a node, so that it shows a simulation. `None` if this program was built without the page.
pub fn lab_router(page: PageFiles) -> Option<Router> {
    page("index.html")?;
    Some(Router::new().fallback(async move |request: Request| guarded_file(page, &request)))
}

/// A file of the page, or 404, with the headers that protect a page from other sites.
fn guarded_file(page: PageFiles, request: &Request) -> Response {
    let mut response = file_of(page, request);
    let headers = response.headers_mut();
    // Prevents clickjacking: another site could show this page in an invisible frame, and have
    // its visitors click in it. The page of a common question has the same origin, and plays its run in a frame.
    let policy = HeaderValue::from_static("frame-ancestors 'self'");
    headers.insert(header::CONTENT_SECURITY_POLICY, policy);
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// Serves the file that the request names, in a compressed form if the client accepts one that is built in.
fn file_of(page: PageFiles, request: &Request) -> Response {
    let mut path = request.uri().path().trim_start_matches('/').to_owned();
    if path.is_empty() || path.ends_with('/') {
        path += "index.html";
    }
    let path = path.as_str();
    let is_there = path == "index.html" || page(path).is_some();
    if is_there && request.method() != Method::GET && request.method() != Method::HEAD {
        let detail = "the page can only be read: use GET";
        let problem = Problem::not_applied(StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed", detail);
        return ([(header::ALLOW, "GET, HEAD")], problem).into_response();
    }
    for (encoding, ending) in ENCODINGS {
        if accepts(request.headers(), encoding)
            && let Some(compressed) = page(&format!("{path}.{ending}"))
        {
            return respond(request.headers(), path, compressed, Some(encoding));
        }
    }
    match page(path) {
        Some(file) => respond(request.headers(), path, file, None),
        None if path == "index.html" => Html(WITHOUT_PAGE).into_response(),
        None if page(&format!("{path}/index.html")).is_some() => redirect_to_folder(path),
        None => Problem::not_applied(StatusCode::NOT_FOUND, "not_found", "there is nothing under this path")
            .into_response(),
    }
}

/// Adds the slash that the relative links of a folder's index need. The address is relative too, because a proxy may
/// serve the page under another path.
fn redirect_to_folder(path: &str) -> Response {
    let name = path.rsplit('/').next().unwrap_or(path);
    Redirect::temporary(&format!("./{name}/")).into_response()
}

/// Sends a file with its caching headers, or a 304 if the request's headers (`asked`) show that the client has it.
fn respond(asked: &HeaderMap, path: &str, file: PageFile, encoding: Option<&'static str>) -> Response {
    let tag = HEXLOWER.encode(&file.sha256);
    let lasting = if is_named_by_content(path) { "public, max-age=31536000, immutable" } else { "no-cache" };
    // A 304 needs these headers too: a cache updates those of its stored file from the latest answer.
    let headers = [
        (header::CACHE_CONTROL, lasting.to_owned()),
        (header::ETAG, format!("\"{tag}\"")),
        (header::VARY, "accept-encoding".to_owned()),
    ];
    match etag::judge(asked, &tag) {
        Ok(ConditionalRead::NotModified) => return (StatusCode::NOT_MODIFIED, headers).into_response(),
        Ok(ConditionalRead::PreconditionFailed) => {
            let detail = "this file of the page has changed";
            return Problem::not_applied(StatusCode::PRECONDITION_FAILED, "precondition_failed", detail)
                .into_response();
        }
        // A malformed condition is ignored: the client gets the file.
        Ok(ConditionalRead::Send) | Err(_) => {}
    }
    let mut response = (headers, [(header::CONTENT_TYPE, content_type(path))], file.content).into_response();
    if let Some(encoding) = encoding {
        let encoding = HeaderValue::from_static(encoding);
        response.headers_mut().insert(header::CONTENT_ENCODING, encoding);
    }
    response
}

/// Whether the name contains a hash of the content, so that changed content has a new name. `index.html` has no hash.
/// Nor have the files that browsers request under fixed names: the icons, the manifest and the service worker.
fn is_named_by_content(path: &str) -> bool {
    path.split(['-', '_', '.']).any(is_hash)
}

fn is_hash(part: &str) -> bool {
    // Trunk drops the leading zeros of its 16 digits. Fewer than 12 remain in one hash of a million, which is then only
    // cached less well. A shorter part could be a word or a date.
    (12..=16).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Whether `Accept-Encoding` names this encoding, or else `*`, with a weight other than 0 (RFC 9110, 12.5.3).
fn accepts(headers: &HeaderMap, encoding: &str) -> bool {
    let weight = weight_of(headers, encoding).or_else(|| weight_of(headers, "*"));
    weight.is_some_and(|weight| weight != 0.0)
}

/// The weight of an item of `Accept-Encoding`, such as 0.5 in `gzip;q=0.5`; `None` if there is no such item. A weight
/// that is missing or malformed is 1.
fn weight_of(headers: &HeaderMap, wanted: &str) -> Option<f64> {
    let lines = headers.get_all(header::ACCEPT_ENCODING).iter().filter_map(|line| line.to_str().ok());
    for item in lines.flat_map(|line| line.split(',')) {
        let (name, parameter) = item.split_once(';').unwrap_or((item, ""));
        if name.trim().eq_ignore_ascii_case(wanted) {
            let weight = parameter.split_once('=').and_then(|(_, value)| value.trim().parse().ok());
            return Some(weight.unwrap_or(1.0));
        }
    }
    None
}

fn content_type(path: &str) -> String {
    let kind = mime_guess::from_path(path).first_or_octet_stream();
    if kind.type_() == "text" { format!("{kind}; charset=utf-8") } else { kind.to_string() }
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::extract::Request;
    use axum::http::StatusCode;
    use axum::response::Response;

    use super::{PageFile, content_type, file_of, is_named_by_content};

    /// Requests a file of a page in which only `index.html` has compressed copies.
    fn get(path: &str, headers: &[(&str, &str)]) -> Response {
        let page = |path: &str| {
            let position =
                ["index.html", "index.html.br", "index.html.gz", "icon.png", "questions/index.html"]
                    .iter()
                    .position(|it| *it == path)?;
            Some(PageFile { content: Vec::new().into(), sha256: [position as u8; 32] })
        };
        let request =
            headers.iter().fold(Request::get(path), |request, (name, value)| request.header(*name, *value));
        file_of(page, &request.body(Body::empty()).unwrap())
    }

    #[test]
    fn the_address_of_a_folder_gives_its_index() {
        let list = get("/questions/", &[]);
        assert_eq!(list.status(), StatusCode::OK);
        assert_eq!(list.headers(), get("/questions/index.html", &[]).headers());
        assert_eq!(get("/nowhere/", &[]).status(), StatusCode::NOT_FOUND);
    }

    #[test]
    fn a_folder_without_its_slash_is_redirected() {
        let response = get("/questions", &[]);
        assert_eq!(response.status(), StatusCode::TEMPORARY_REDIRECT);
        assert_eq!(response.headers()["location"], "./questions/");
        assert_eq!(get("/nowhere", &[]).status(), StatusCode::NOT_FOUND);
    }

    #[test]
    fn a_file_is_sent_in_the_smallest_encoding_that_the_client_accepts() {
        for (path, accepted, expected) in [
            ("/", "gzip, deflate, br, zstd", Some("br")),
            ("/", "gzip, deflate", Some("gzip")),
            ("/", "br; q=0.0, GZIP;q=0.5", Some("gzip")),
            ("/", "*, br;q=0", Some("gzip")),
            ("/", "identity, *;q=0", None),
            ("/", "", None),
            ("/icon.png", "gzip, br", None),
        ] {
            let response = get(path, &[("accept-encoding", accepted)]);
            let headers = response.headers();
            assert_eq!(
                headers.get("content-encoding").map(|it| it.to_str().unwrap()),
                expected,
                "{accepted}"
            );
            assert_eq!(headers["content-type"], get(path, &[]).headers()["content-type"]);
            assert_eq!(headers["vary"], "accept-encoding");
        }
    }

    #[test]
    fn each_encoding_has_its_own_entity_tag() {
        let encodings = ["br", "gzip", "identity"];
        for stored in encodings {
            let first = get("/", &[("accept-encoding", stored)]);
            let tag = first.headers()["etag"].to_str().unwrap();
            for accepted in encodings {
                let again = get("/", &[("accept-encoding", accepted), ("if-none-match", tag)]);
                assert_eq!(
                    again.status() == StatusCode::NOT_MODIFIED,
                    accepted == stored,
                    "{stored}, {accepted}"
                );
                assert_eq!(again.headers()["vary"], "accept-encoding");
            }
        }
    }

    /// With `nosniff`, a browser refuses these files under another type.
    #[test]
    fn the_files_of_the_page_have_the_types_that_browsers_require() {
        for (path, expected) in [
            ("index.html", "text/html; charset=utf-8"),
            ("sw.js", "text/javascript; charset=utf-8"),
            ("style.css", "text/css; charset=utf-8"),
            ("page_bg.wasm", "application/wasm"),
            ("page_bg.wasm.xz", "application/x-xz"),
            ("favicon.svg", "image/svg+xml"),
            ("manifest.webmanifest", "application/manifest+json"),
        ] {
            assert_eq!(content_type(path), expected);
        }
    }

    #[test]
    fn only_files_with_a_hash_in_their_name_are_cached_for_long() {
        for path in [
            "style-c9e1b93dc39cda5b.css",
            "mini-raft-web-55ce7e76d7b337b2_bg.wasm",
            "mini-raft-web-55ce7e76d7b337b2_bg.wasm.xz",
            "style-9e1b93dc39cda5b.css",
            "mini-raft-web-7e76d7b337b2_bg.wasm",
        ] {
            assert!(is_named_by_content(path), "{path}");
        }
        for path in [
            "index.html",
            "sw.js",
            "manifest.webmanifest",
            "icon.png",
            "icon-192.png",
            "font-face.css",
            "notes-20240131.txt",
            "introductions.html",
        ] {
            assert!(!is_named_by_content(path), "{path}");
        }
    }
}
