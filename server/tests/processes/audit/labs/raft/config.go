// The tester, in the layout of 2023 and 2024. The Rust tests rename it to get that of 2025.

package raft

import "stand.in/labrpc"

type config struct {
	network *labrpc.Network
	servers [3]*Raft
	ends    int
	applied int
}

func newCluster() *config {
	c := &config{network: labrpc.NewNetwork()}
	for number := range c.servers {
		c.start(number, disk{votes: map[int]int{}})
	}
	return c
}

func (c *config) start(number int, saved disk) {
	c.network.DeleteServer(number)
	server := &Raft{disk: saved, me: number, apply: func(entry Applied) { c.checkLogs(number, entry) }}
	for peer := range c.servers {
		c.ends++
		c.network.Connect(c.ends, peer)
		server.peers = append(server.peers, c.network.NewEnd(c.ends))
	}
	c.servers[number] = server
	c.network.AddServer(number, &labrpc.Server{Receiver: server})
}

func (c *config) checkLogs(server int, entry Applied) {
	c.applied++
}

func (c *config) cleanup() {
}
