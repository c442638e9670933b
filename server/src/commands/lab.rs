//! `mini-raft lab`: the page without a cluster.

use std::io::{self, ErrorKind};
use std::net::Ipv4Addr;
use std::process::ExitCode;
use std::thread;

use anyhow::{Context, bail};
use axum::Router;
use mini_raft_node::api::lab_router;
use tokio::net::TcpListener;

use crate::interrupt::interrupted;
use crate::output::pipe;
use crate::runtime::block_on;

/// The default port. A browser keeps the progress in the course for each port by itself.
pub(super) const PORT: u16 = 8080;

/// Open the page in the browser, with a simulated cluster.
///
/// This serves the page to this machine alone, until you press Ctrl-C.
#[derive(Debug, clap::Args)]
#[command(after_help = "\
Examples:
  mini-raft lab
  mini-raft lab --port 8081 --no-open

Exit status:
  0  you ended it
  2  the port cannot be used, or this program was built without the page")]
pub(crate) struct Args {
    /// The port on 127.0.0.1; with 0 the system chooses one.
    #[arg(long, default_value_t = PORT)]
    port: u16,
    /// Only print the address, and open no browser.
    #[arg(long)]
    no_open: bool,
}

pub(crate) fn run(args: &Args) -> anyhow::Result<ExitCode> {
    let router = router()?;
    block_on(async {
        let listener = match listen(args.port).await {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {
                bail!(
                    "port {} is in use: end the program that uses it, or choose another port with --port",
                    args.port
                )
            }
            bound => bound.with_context(|| format!("port {} cannot be used", args.port))?,
        };
        serve(listener, router, |address| {
            pipe::to_stdout(&format!("The page is at {address} (Ctrl-C ends it)\n"))?;
            Ok((!args.no_open).then_some(address))
        })
        .await?;
        Ok(ExitCode::SUCCESS)
    })
}

/// The routes of the page.
pub(super) fn router() -> anyhow::Result<Router> {
    lab_router(crate::page::file).context(
        "this program was built without the page: run `make build` or `trunk build --release` in its source, then build it again",
    )
}

/// Listens to this machine alone.
pub(super) async fn listen(port: u16) -> io::Result<TcpListener> {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await
}

/// Serves until Ctrl-C. `announce` gets the address, and returns the link that the browser is to open, if there is one.
pub(super) async fn serve(
    listener: TcpListener,
    router: Router,
    announce: impl FnOnce(String) -> io::Result<Option<String>>,
) -> anyhow::Result<()> {
    let end = interrupted()?;
    if let Some(link) = announce(format!("http://{}", listener.local_addr()?))? {
        // This blocks while the browser starts, and the browser requests the page meanwhile.
        thread::spawn(move || open_browser(&link));
    }
    // Does not wait for open connections: browsers keep some without sending a request.
    tokio::select! {
        served = axum::serve(listener, router).into_future() => served?,
        () = end => {}
    }
    Ok(())
}

fn open_browser(address: &str) {
    if open::that_detached(address).is_err() {
        // If this fails too, nothing is lost, because the address has been printed already.
        let _ = pipe::to_stderr("No browser could be opened: open the address yourself.\n");
    }
}
