// Package raft stands in for a student's solution. It has no timers: the tests say when a server acts. It has only as
// much of Raft as they need, so no logs ever conflict.
package raft

import "stand.in/labrpc"

type Entry struct {
	Term    int
	Command interface{}
}

// Header is embedded, and has a tag, as the messages of some students do. The log must still show its field.
type Header struct {
	Term int `json:"-"`
}

type VoteRequest struct {
	Header
	CandidateID, LastLogIndex, LastLogTerm int
}

type VoteAnswer struct {
	Header
	VoteGranted bool
}

type AppendRequest struct {
	Header
	PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                 []Entry
}

type AppendAnswer struct {
	Header
	Success bool
}

type Applied struct {
	CommandIndex int
	Command      interface{}
}

// disk is what a restart keeps.
type disk struct {
	term int
	// The candidate for which the server has voted, by term.
	votes map[int]int
	log   []Entry
}

type Raft struct {
	disk
	me     int
	peers  []*labrpc.ClientEnd
	commit int
	apply  func(Applied)
}

func (r *Raft) RequestVote(request *VoteRequest, answer *VoteAnswer) {
	r.adopt(request.Term)
	if _, voted := r.votes[r.term]; !voted && request.Term == r.term && request.LastLogIndex >= len(r.log) {
		r.votes[r.term], answer.VoteGranted = request.CandidateID, true
	}
	answer.Term = r.term
}

func (r *Raft) AppendEntries(request *AppendRequest, answer *AppendAnswer) {
	r.adopt(request.Term)
	answer.Term, answer.Success = r.term, request.Term == r.term
	if answer.Success {
		r.log = request.Entries
		r.commitUpTo(request.LeaderCommit)
	}
}

// campaign begins a term, and asks these servers for their votes.
func (r *Raft) campaign(voters ...int) {
	r.term++
	r.votes[r.term] = r.me
	for _, voter := range voters {
		r.peers[voter].Call("Raft.RequestVote", &VoteRequest{Header: Header{r.term}, CandidateID: r.me}, &VoteAnswer{})
	}
}

// replicate sends the whole log to all followers, and commits it if a majority has it.
func (r *Raft) replicate() {
	copies := 1
	for number, peer := range r.peers {
		request, answer := &AppendRequest{Header: Header{r.term}, LeaderCommit: r.commit, Entries: r.log}, &AppendAnswer{}
		if number != r.me && peer.Call("Raft.AppendEntries", request, answer) && answer.Success {
			copies++
		}
	}
	if 2*copies > len(r.peers) {
		r.commitUpTo(len(r.log))
	}
}

func (r *Raft) adopt(term int) {
	if term > r.term {
		r.term = term
	}
}

func (r *Raft) commitUpTo(index int) {
	for ; r.commit < index; r.commit++ {
		r.apply(Applied{r.commit + 1, r.log[r.commit].Command})
	}
}
