package raft

import (
	"fmt"
	"os"
	"strconv"
	"testing"
)

// forgetsVotes turns the bug on, from the run that FORGET_VOTES_FROM names. The file RUNS counts the runs.
func forgetsVotes() bool {
	from, err := strconv.Atoi(os.Getenv("FORGET_VOTES_FROM"))
	if err != nil {
		return false
	}
	runs, _ := os.ReadFile(os.Getenv("RUNS"))
	if err := os.WriteFile(os.Getenv("RUNS"), append(runs, '.'), 0o600); err != nil {
		panic(err)
	}
	return len(runs)+1 >= from
}

// Like many tests of the course, this passes with the bug too.
func TestRestart(t *testing.T) {
	c := newCluster()
	defer c.cleanup()
	c.servers[0].campaign(1)
	saved := c.servers[1].disk
	if forgetsVotes() {
		saved.votes = map[int]int{}
	}
	c.start(1, saved)
	c.servers[2].campaign(1)
}

func TestAgreement(t *testing.T) {
	c := newCluster()
	defer c.cleanup()
	leader := c.servers[0]
	leader.campaign(1, 2)
	leader.log = []Entry{{1, 17}, {1, "x"}}
	leader.replicate()
	c.network.DeleteServer(2)
	leader.replicate()
	// A crashed server goes on sending.
	c.start(0, leader.disk)
	leader.replicate()
	if c.applied != 4 {
		t.Fatalf("%d entries were applied", c.applied)
	}
}

// The course's tester ends the whole process for some bugs.
func TestFatal(t *testing.T) {
	c := newCluster()
	defer c.cleanup()
	c.servers[0].campaign(1, 2)
	if os.Getenv("FATAL") != "" {
		fmt.Println("apply error \x1b[2J")
		os.Exit(1)
	}
}
