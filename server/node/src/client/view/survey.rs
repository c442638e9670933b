//! Asks many nodes for their status, and waits for a silent one only once.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::checks::LinkRequests;
use super::{ClusterView, NoStatus, ask_status};
use crate::client::http::CONNECT_MAX;
use crate::client::{Http, NodeStatus, NodeUrl};

/// When no answer has come for this time, the checks of the links begin without the missing ones.
const LULL: Duration = Duration::from_millis(200);

/// The requests for the status of the nodes, and their answers.
///
/// Answers name further URLs. The survey asks at each as soon as it knows it, so the waits for silent nodes overlap, also
/// if one node has several URLs. It asks at each URL once, until it is [renewed](Survey::renew).
#[derive(Debug)]
pub struct Survey {
    pub(super) http: Http,
    pub(super) within: Duration,
    answers: HashMap<NodeUrl, Answer>,
    tasks: JoinSet<(NodeUrl, Answer)>,
    under_way: HashSet<NodeUrl>,
    /// Whether the current run of [`settle`](Survey::settle)'s function has needed an answer that has not come yet.
    is_incomplete: bool,
    pub(super) links: LinkRequests,
    expects_checks: bool,
}

#[derive(Debug)]
struct Answer {
    status: Result<NodeStatus, NoStatus>,
    /// Whether the request has failed only after a wait.
    is_silence: bool,
}

impl Survey {
    /// Creates a survey in which each node has this time to answer.
    pub fn new(http: &Http, within: Duration) -> Survey {
        Survey {
            http: http.clone(),
            within,
            answers: HashMap::new(),
            tasks: JoinSet::new(),
            under_way: HashSet::new(),
            is_incomplete: false,
            links: LinkRequests::default(),
            expects_checks: false,
        }
    }

    /// Says that the view will be [`checked`](ClusterView::checked). The nodes then wait for a silent peer while this
    /// survey does, and not after it.
    #[must_use]
    pub fn expecting_checks(self) -> Survey {
        Survey { expects_checks: true, ..self }
    }

    /// Forgets the answers, so that the next view is a new one. That view does not wait for a node that has been silent:
    /// the node is asked in the background, and keeps its error until it answers.
    pub fn renew(&mut self) {
        while let Some(ended) = self.tasks.try_join_next() {
            self.note(ended.expect("a request does not panic"));
        }
        self.answers.retain(|_, answer| answer.is_silence);
    }

    /// Whether waiting may help: some node is silent, and none has refused this client or been refused by it.
    pub fn may_learn_more(&self) -> bool {
        let lacks_access = |answer: &Answer| {
            matches!(answer.status, Err(NoStatus::Unauthorized(_) | NoStatus::Mistrusted(_)))
        };
        self.answers.values().any(|answer| answer.is_silence) && !self.answers.values().any(lacks_access)
    }

    /// Runs `assemble` after each answer, until all the answers that it uses have come. Returns its last view.
    pub(super) async fn settle(
        &mut self,
        mut assemble: impl FnMut(&mut Survey) -> ClusterView,
    ) -> ClusterView {
        loop {
            self.is_incomplete = false;
            let view = assemble(self);
            if !self.is_incomplete {
                return view;
            }
            if timeout(LULL, self.next_answer()).await.is_err() {
                if self.expects_checks {
                    self.links.start(&self.http, &view);
                }
                self.next_answer().await;
            }
        }
    }

    /// The answer at this URL, for use within [`settle`](Survey::settle). If there is none yet, this asks for it.
    pub(super) fn status(&mut self, url: &NodeUrl) -> Result<NodeStatus, NoStatus> {
        if self.answers.get(url).is_none_or(|answer| answer.is_silence) {
            self.ask(url);
        }
        let Some(answer) = self.answers.get(url) else {
            self.is_incomplete = true;
            return Err(NoStatus::Failed(format!("{url} has not answered yet")));
        };
        answer.status.clone()
    }

    fn ask(&mut self, url: &NodeUrl) {
        if !self.under_way.insert(url.clone()) {
            return;
        }
        let http = self.http.clone();
        let url = url.clone();
        let within = self.within;
        self.tasks.spawn(async move {
            let began = Instant::now();
            let status = ask_status(&http, &url, within).await;
            let is_silence = status.is_err() && began.elapsed() >= within.min(CONNECT_MAX);
            (url, Answer { status, is_silence })
        });
    }

    async fn next_answer(&mut self) {
        let ended = self.tasks.join_next().await.expect("a missing answer has been asked for");
        self.note(ended.expect("a request does not panic"));
    }

    fn note(&mut self, (url, answer): (NodeUrl, Answer)) {
        self.under_way.remove(&url);
        self.answers.insert(url, answer);
    }
}
