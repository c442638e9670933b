//! Whether the witness confirms a claim about roles, votes and elections.

use mini_raft_course::what_if::ballot::{Ballot, Eligibility, LikelyVote};
use mini_raft_protocol::{Body, Fact, Message, NodeId, RoleName, VoteRefusal};
use mini_raft_sim::cluster::{DropReason, Event, EventKind, NetworkPayload, Status};

use crate::analysis::campaign::{Campaign, Reply};
use crate::analysis::leaderless::{Outlook, Stuck};
use crate::analysis::role::{Following, Origin, Silence};
use crate::analysis::votes::{Elected, Vote, Votes};
use crate::test_support::random_runs::witness::{Witness, is_majority};

pub(super) fn new_role(event: &Event) -> Option<RoleName> {
    if let EventKind::Fact(Fact::RoleChanged { to, .. }) = event.kind { Some(to) } else { None }
}

pub(super) fn origin(witness: &Witness, id: NodeId, origin: &Origin) -> bool {
    let server = witness.server(id);
    let role = (!server.is_down).then_some(server.role.unwrap_or(RoleName::Follower));
    let is_cause = |event: &Event| match server.is_paused {
        true => event.kind == EventKind::Pause && event.node == Some(id),
        false => Some(event.seq) == server.role_since,
    };
    (origin.role, origin.status == Status::Paused) == (role, server.is_paused)
        && origin.event.is_none_or(is_cause)
}

pub(super) fn elected(witness: &Witness, id: NodeId, elected: &Elected) -> bool {
    let term = witness.server(id).term;
    witness.server(id).role == Some(RoleName::Leader)
        && elected.voters.iter().all(|voter| witness.votes.contains(&(*voter, term, id)))
        && elected.voters.len() >= elected.needed
}

pub(super) fn following(witness: &Witness, id: NodeId, following: Following) -> bool {
    let server = witness.server(id);
    let will_ask = witness.counts(id) && witness.may_stand(id);
    let is_true = match following {
        Following::Paused => server.is_paused,
        Following::LostDisk => server.is_wiped,
        Following::NoVote => !witness.may_stand(id),
        Following::NoLeader => will_ask,
        Following::Leader { leader, silence } => {
            let it = witness.server(leader);
            let is_leader = it.role == Some(RoleName::Leader);
            let is_member = witness.configuration(leader).members().contains(&id);
            let is_true = match silence {
                None => {
                    witness.runs(leader)
                        && is_leader
                        && it.term == server.term
                        && is_member
                        && witness.works(leader, id)
                }
                Some(Silence::Down) => it.is_down,
                Some(Silence::Paused) => it.is_paused,
                Some(Silence::SteppedDown) => !it.is_down && !is_leader,
                Some(Silence::Reelected) => is_leader && it.term > server.term,
                Some(Silence::Removed) => !is_member,
                Some(Silence::CutOff) => !witness.works(leader, id),
            };
            is_true && will_ask && witness.leaders.get(&server.term) == Some(&leader)
        }
    };
    is_true && server.role.is_none()
}

pub(super) fn tally(witness: &Witness, tally: &Votes) -> bool {
    let (server, configuration) = (witness.server(tally.node), witness.configuration(tally.node));
    let campaign = match tally.pre_vote {
        true => (Some(RoleName::PreCandidate), server.term.next()),
        false => (Some(RoleName::Candidate), server.term),
    };
    let is_true = |(voter, vote): &(NodeId, Vote)| {
        let has_answered = server.granted.contains(voter) || server.denied.contains(voter);
        let has_refused = |why| {
            let (candidate, campaign_term, pre_vote) = (tally.node, tally.term, tally.pre_vote);
            let refusal = EventKind::Fact(Fact::VoteRefused { candidate, campaign_term, pre_vote, why });
            witness.events.iter().rev().any(|event| event.node == Some(*voter) && event.kind == refusal)
        };
        match *vote {
            Vote::Counted => server.granted.contains(voter),
            Vote::NotOnDisk => *voter == tally.node && server.vote_on_disk != Some((*voter, tally.term)),
            Vote::Refused(why) => server.denied.contains(voter) && why.is_none_or(has_refused),
            Vote::Down => !has_answered && witness.server(*voter).is_down,
            Vote::Awaited => !has_answered && !witness.server(*voter).is_down,
        }
    };
    campaign == (server.role, tally.term)
        && tally.votes.iter().map(|(voter, _)| *voter).eq(configuration.all_voters())
        && tally.votes.iter().all(is_true)
        && (tally.quorum.needed, tally.is_joint) == (configuration.voters().len() / 2 + 1, configuration.is_joint())
        // Otherwise, the answer would not explain why it has not won.
        && (tally.is_joint || tally.counted().len() < tally.quorum.needed)
}

/// `remembered_from` is the number of the oldest event that the page remembers.
pub(super) fn campaign(witness: &Witness, campaign: &Campaign, remembered_from: u64) -> bool {
    let Some(last_round) = witness.server(campaign.node).round else { return false };
    let own = || witness.events[last_round as usize..].iter().filter(|it| it.node == Some(campaign.node));
    let end = own().skip(1).find(|it| new_role(it).is_some() || matches!(it.kind, EventKind::Crash { .. }));
    let term = witness.events[last_round as usize].term;
    let is_complete = |replies: &[(NodeId, Reply)]| {
        let mut asked = own().filter_map(sent).filter_map(|payload| request(campaign, payload));
        asked.all(|message| replies.iter().any(|(voter, _)| *voter == message.to))
    };
    let role = if campaign.pre_vote { RoleName::PreCandidate } else { RoleName::Candidate };
    new_role(campaign.began) == Some(role)
        && campaign.term == if campaign.pre_vote { term.next() } else { term }
        && campaign.ended == end
        && match &campaign.round {
            Some(round) => round.began.seq == last_round && is_complete(&round.replies),
            None => last_round < remembered_from,
        }
}

/// Follows the causes of the events, from the request of the last round to the voter's decision, and on to its grant.
pub(super) fn reply(witness: &Witness, campaign: &Campaign, voter: NodeId, reply: Reply) -> bool {
    let Some(round) = witness.server(campaign.node).round else { return false };
    let since = &witness.events[round as usize..];
    let on = |node| since.iter().filter(move |event| event.node == Some(node));
    let is_counted = on(campaign.node)
        .any(|it| matches!(it.kind, EventKind::Fact(Fact::VoteCounted { voter: of, .. }) if of == voter));
    if is_counted || reply == Reply::Counted {
        return is_counted && reply == Reply::Counted;
    }
    let is_request =
        |event: &&Event| sent(event).and_then(|it| request(campaign, it)).is_some_and(|it| it.to == voter);
    let requests: Vec<&Event> = since.iter().filter(is_request).collect();
    let delivers = |event: &Event, sends: &[&Event]| {
        matches!(event.kind, EventKind::Deliver { .. }) && sends.iter().any(|it| event.cause == Some(it.seq))
    };
    let arrived = |sends: &[&Event]| since.iter().any(|event| delivers(event, sends));
    let is_lost = |sends: &[&Event], reason: DropReason| {
        let id = |event: &&Event| {
            if let EventKind::Send { message, .. } = event.kind { Some(message) } else { None }
        };
        let ids: Vec<u64> = sends.iter().filter_map(id).collect();
        let drops = |it: &Event| matches!(it.kind, EventKind::Drop { message, why, .. } if ids.contains(&message) && why == reason);
        since.iter().any(drops) && !arrived(sends) && !ids.iter().any(|id| witness.in_flight.contains_key(id))
    };
    let effects = on(voter)
        .filter(|it| it.cause.is_some_and(|cause| delivers(&witness.events[cause as usize], &requests)));
    let (mut refusals, mut granted_at) = (Vec::new(), None);
    for event in effects {
        match event.kind {
            EventKind::Fact(Fact::VoteRefused { why, .. }) => refusals.push(why),
            EventKind::Fact(Fact::VoteGranted { .. }) => granted_at = granted_at.or(Some(event.seq)),
            _ => {}
        }
    }
    let is_grant = |event: &&Event| {
        let Some(NetworkPayload::Peer(Message { from, to, body, .. })) = sent(event) else { return false };
        let ((Body::RequestVoteReply(it), false) | (Body::PreVoteReply(it), true)) =
            (body, campaign.pre_vote)
        else {
            return false;
        };
        granted_at.is_some_and(|seq| seq < event.seq)
            && (*from, *to, it.campaign_term, it.vote_granted) == (voter, campaign.node, campaign.term, true)
    };
    let grants: Vec<&Event> = since.iter().filter(is_grant).collect();
    match reply {
        Reply::Counted => false,
        Reply::Refused(why) => refusals.contains(&why) && granted_at.is_none(),
        Reply::Unanswered => refusals.is_empty() && granted_at.is_none(),
        Reply::RequestLost(why) => is_lost(&requests, why),
        Reply::GrantMissing => granted_at.is_some() && !arrived(&grants),
        Reply::GrantLost(why) => is_lost(&grants, why),
        Reply::GrantTooLate => arrived(&grants) && campaign.ended.is_some(),
    }
}

fn sent(event: &Event) -> Option<&NetworkPayload> {
    if let EventKind::Send { payload, .. } = &event.kind { Some(payload) } else { None }
}

/// Returns the message, if it is a request of this campaign.
fn request<'a>(campaign: &Campaign, payload: &'a NetworkPayload) -> Option<&'a Message> {
    let NetworkPayload::Peer(message) = payload else { return None };
    let ((Body::RequestVote(request), false) | (Body::PreVote(request), true)) =
        (&message.body, campaign.pre_vote)
    else {
        return None;
    };
    ((message.from, request.campaign_term) == (campaign.node, campaign.term)).then_some(message)
}

/// Returns what each voter would answer a server in a new term, by §5.4.1. Empty if the server would not ask.
fn likely_votes(witness: &Witness, id: NodeId) -> Vec<(NodeId, LikelyVote)> {
    let theirs = witness.server(id).last;
    let vote = |voter| match witness.server(voter) {
        _ if voter == id => LikelyVote::Granted,
        it if it.is_down => LikelyVote::Down,
        it if it.is_paused => LikelyVote::Paused,
        _ if !witness.works(id, voter) || !witness.works(voter, id) => LikelyVote::Unreachable,
        it if it.is_wiped => LikelyVote::Refused(VoteRefusal::LostDisk),
        it if (it.last.term, it.last.index) > (theirs.term, theirs.index) => {
            LikelyVote::Refused(VoteRefusal::LogNotUpToDate { ours: it.last, theirs })
        }
        _ => LikelyVote::Granted,
    };
    let asks = witness.is(id, RoleName::Leader) || (witness.counts(id) && witness.may_stand(id));
    let voters = if asks { witness.configuration(id).all_voters() } else { Vec::new() };
    voters.into_iter().map(|voter| (voter, vote(voter))).collect()
}

fn could_win(witness: &Witness, id: NodeId) -> bool {
    let votes = likely_votes(witness, id);
    is_majority(&witness.configuration(id), |voter| votes.contains(&(voter, LikelyVote::Granted)))
}

pub(super) fn ballot(witness: &Witness, ballot: &Ballot) -> bool {
    let (id, server) = (ballot.node, witness.server(ballot.node));
    let is_standing = match ballot.standing {
        Eligibility::Down => server.is_down,
        Eligibility::Paused => server.is_paused,
        Eligibility::LostDisk => server.is_wiped,
        Eligibility::NoVoter => !witness.may_stand(id),
        Eligibility::Leads => witness.is(id, RoleName::Leader),
        Eligibility::Stands => witness.counts(id) && server.role != Some(RoleName::Leader),
    };
    let refuses_at_first = |term, (voter, why): &(NodeId, VoteRefusal)| {
        let it = witness.server(*voter);
        match *why {
            VoteRefusal::StaleTerm { current_term } => it.term == current_term && current_term > term,
            VoteRefusal::AlreadyVoted { voted_for } => (it.term, it.voted_for) == (term, Some(voted_for)),
            why => ballot.votes.contains(&(*voter, LikelyVote::Refused(why))),
        }
    };
    if ballot.could_win && !could_win(witness, id) {
        // Only votes of its present term can elect it: given ones, or those for which a request is under way.
        let may_come = |voter| {
            let it = witness.server(voter);
            match it.voted_for.filter(|_| it.term == server.term) {
                Some(vote) => vote == id,
                // Of a voter in a later term, or without its disk, the witness no longer knows the vote.
                None => it.term > server.term || it.is_wiped || it.last <= server.last,
            }
        };
        return witness.is(id, RoleName::Candidate) && is_majority(&witness.configuration(id), may_come);
    }
    is_standing
        && ballot.votes == likely_votes(witness, id)
        && ballot.could_win == could_win(witness, id)
        && (ballot.votes.is_empty() || ballot.needed == witness.configuration(id).voters().len() / 2 + 1)
        && ballot.first_try.as_ref().is_none_or(|(term, refused)| {
            *term == server.term.next()
                && !refused.is_empty()
                && refused.iter().all(|it| refuses_at_first(*term, it))
        })
}

pub(super) fn outlook(witness: &Witness, outlook: &Outlook) -> bool {
    let asking = witness.those(|it| !it.is_paused && it.role.is_some());
    let can_elect = witness.ids().any(|id| could_win(witness, id));
    let is_true = match outlook {
        Outlook::TooSlow(slow) => witness.confirms_slow_network(*slow),
        Outlook::Waiting { first } => {
            can_elect
                && asking.is_empty()
                && first.is_some_and(|id| witness.counts(id) && witness.may_stand(id))
        }
        Outlook::Election(tallies) => {
            tallies.iter().map(|it| it.node).eq(asking) && tallies.iter().all(|it| tally(witness, it))
        }
        Outlook::Stuck(it) => !can_elect && stuck(witness, it),
    };
    is_true && witness.those(|it| it.role == Some(RoleName::Leader)).is_empty()
}

fn stuck(witness: &Witness, stuck: &Stuck) -> bool {
    let votes = |id| Some(likely_votes(witness, id)).filter(|votes| !votes.is_empty());
    let granted =
        |votes: Vec<(NodeId, LikelyVote)>| votes.iter().filter(|it| it.1 == LikelyVote::Granted).count();
    stuck.best.as_ref().map(|best| best.granted().len()) == witness.ids().filter_map(votes).map(granted).max()
        && stuck.best.as_ref().is_none_or(|best| ballot(witness, best))
        && stuck.down == witness.those(|it| it.is_down && !it.is_wiped)
        && stuck.paused == witness.those(|it| it.is_paused && !it.is_wiped)
        && stuck.lost_disks == witness.those(|it| it.is_wiped)
        && stuck.has_cuts != witness.cuts.is_empty()
        && stuck.has_total_loss == witness.links.values().any(|link| link.loss >= 1.0)
        && stuck.is_final == witness.has_too_few_disks()
}
