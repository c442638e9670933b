// Package hook records the messages of each test in the format of docs/audit.md.
//
// The program in ../prepare adds these files to the course's network, and inserts the calls. They share that package,
// so all names have a prefix. They use none of its names, and no syntax that an old go.mod would forbid.
package hook

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	// The number of logs that this process has begun.
	auditLogCount int32
	// The *auditLog of the test that runs. Tests run one after the other.
	auditCurrent atomic.Value
	// The *auditLog of each tester. The servers of a finished test may still apply entries during the next test.
	auditTesters sync.Map
)

// auditLog is the log of one network, and so of one test.
type auditLog struct {
	mu sync.Mutex
	// nil before the first server starts, and after the test.
	file  *os.File
	began time.Time
	// When the last message was sent.
	lastSent time.Time
	// The number of bytes that may still be written.
	room   int64
	lastID int
	// The log's name for each of the tester's names of servers.
	nodes map[interface{}]string
	// The ends that were connected since the last start of a server.
	unowned []*auditEnd
	ends    map[interface{}]*auditEnd
	latest  map[string]*auditIncarnation
	servers map[interface{}]*auditIncarnation
}

// auditIncarnation is a server from one start to its crash. The tester cannot stop it, so it may go on sending.
type auditIncarnation struct {
	node    string
	crashed bool
}

// auditEnd is a link to one server.
type auditEnd struct {
	to interface{}
	// nil until the server that owns the end has started.
	from *auditIncarnation
}

// auditCall is one RPC. An id is 0 until its message is in the log.
type auditCall struct {
	log       *auditLog
	end       *auditEnd
	method    string
	request   []byte
	requestID int
	delivered bool
	answerID  int
}

// connect notes where an end leads.
func (l *auditLog) connect(endName interface{}, serverName interface{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ends == nil {
		l.ends = map[interface{}]*auditEnd{}
	}
	l.ends[endName] = &auditEnd{to: serverName}
	l.unowned = append(l.unowned, l.ends[endName])
}

// addServer records a start. Just before it, the tester has connected one end of the new server to each server.
func (l *auditLog) addServer(serverName interface{}, server interface{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.takeEnds()
	if l.nodes == nil {
		l.begin(own)
	}
	if node, known := l.nodes[serverName]; known && len(own) == len(l.nodes) {
		if l.latest[node] != nil {
			l.crash(node)
			l.write(`"ev":"restart","node":%q`, node)
		}
		started := &auditIncarnation{node: node}
		l.latest[node], l.servers[server] = started, started
		for _, end := range own {
			end.from = started
		}
	} else {
		l.stop("the tester must connect a new server to all servers just before it calls AddServer")
	}
}

// deleteServer records a crash.
func (l *auditLog) deleteServer(serverName interface{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.crash(l.nodes[serverName])
}

// request records that a request is sent. The caller may be changing its struct, so only the transmitted bytes count.
func (l *auditLog) request(endName interface{}, method string, encoded []byte) *auditCall {
	c := &auditCall{log: l, method: method}
	c.request = c.decode(encoded)
	l.mu.Lock()
	defer l.mu.Unlock()
	c.end = l.ends[endName]
	c.send()
	return c
}

// deliver records that the request has reached its server.
func (c *auditCall) deliver() {
	c.locked(func() {
		if c.delivered = c.send(); c.delivered {
			c.log.move("deliver", c.requestID, c.caller(), c.callee())
		}
	})
}

// answer records that the server has sent its answer.
func (c *auditCall) answer(server interface{}, ok bool, encoded []byte) {
	if c == nil || !ok {
		return
	}
	body := c.decode(encoded)
	c.locked(func() {
		if from := c.log.servers[server]; from != nil && c.delivered {
			c.answerID = c.log.send(from, c.caller(), c.requestID, c.method, body)
		}
	})
}

// finish records what became of the request or of its answer.
func (c *auditCall) finish(ok bool) {
	c.locked(func() {
		switch {
		case c.answerID != 0 && ok:
			c.log.move("deliver", c.answerID, c.callee(), c.caller())
		case c.answerID != 0:
			c.log.move("drop", c.answerID, c.callee(), c.caller())
		case c.requestID != 0 && !c.delivered:
			c.log.move("drop", c.requestID, c.caller(), c.callee())
		}
	})
}

// decode ends the log at a message that gob could not encode. The older networks send it all the same.
func (c *auditCall) decode(encoded []byte) []byte {
	text, err := auditDecode(encoded)
	if err != nil {
		c.locked(func() {
			if c.log.file != nil {
				auditTell("unchecked", "The log ends at a message of "+c.method+" that is not valid gob. "+
					"Its fields need capitals, and the type of each command must be registered.")
				c.log.close()
			}
		})
	}
	return text
}

// locked does nothing for a call that is not recorded, such as one with which the tester controls a server's process.
func (c *auditCall) locked(record func()) {
	if c != nil {
		c.log.mu.Lock()
		defer c.log.mu.Unlock()
		record()
	}
}

// AuditApply records that a server has applied the entry in this ApplyMsg.
func AuditApply(tester interface{}, server int, message interface{}) {
	field := func(name string) (value reflect.Value) {
		if fields := reflect.Indirect(reflect.ValueOf(message)); fields.Kind() == reflect.Struct {
			value = fields.FieldByName(name)
		}
		return value
	}
	index, command := field("CommandIndex"), field("Command")
	if !index.IsValid() {
		// Its name before 2018.
		index = field("Index")
	}
	if l := auditLogOf(tester); l != nil && index.IsValid() && command.IsValid() {
		text := auditAsTransmitted(command.Interface())
		l.mu.Lock()
		defer l.mu.Unlock()
		l.write(`"ev":"apply","node":"n%d","index":%v,"command":%s`, server, index, text)
	}
}

// AuditEnd ends the log before the tester's cleanup stops the servers, which need not follow Raft afterwards.
func AuditEnd(tester interface{}) {
	if l := auditLogOf(tester); l != nil {
		l.markSilence()
		l.end()
	}
}

// markSilence pauses the servers if all have fallen silent. No other line would show how long that has lasted.
func (l *auditLog) markSilence() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.lastID == 0 || time.Since(l.lastSent) < 2*time.Second {
		return
	}
	for number := 0; number < len(l.nodes); number++ {
		if server := l.latest[fmt.Sprintf("n%d", number)]; server != nil && !server.crashed {
			l.write(`"ev":"pause","node":%q`, server.node)
		}
	}
}

func auditLogOf(tester interface{}) *auditLog {
	stored, _ := auditTesters.LoadOrStore(tester, auditCurrent.Load())
	l, _ := stored.(*auditLog)
	return l
}

func (l *auditLog) end() {
	if l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.close()
	}
}

// The methods below need the lock of the log.

func (c *auditCall) caller() string { return c.end.from.node }
func (c *auditCall) callee() string { return c.log.nodes[c.end.to] }

// send records the request once, and says whether it is in the log. A server may send before the tester has added it;
// such a request is recorded when it is delivered.
func (c *auditCall) send() bool {
	if c.requestID == 0 && c.end != nil && c.end.from != nil {
		c.requestID = c.log.send(c.end.from, c.callee(), 0, c.method, c.request)
	}
	return c.requestID != 0
}

// takeEnds returns the longest run of the last ends that all lead to different servers.
func (l *auditLog) takeEnds() []*auditEnd {
	ends, first, seen := l.unowned, len(l.unowned), map[interface{}]bool{}
	for first > 0 && !seen[ends[first-1].to] {
		first--
		seen[ends[first].to] = true
	}
	l.unowned = nil
	return ends[first:]
}

func (l *auditLog) begin(ends []*auditEnd) {
	previous, _ := auditCurrent.Load().(*auditLog)
	previous.end()
	auditCurrent.Store(l)
	auditRestartTimeout()

	l.nodes = map[interface{}]string{}
	l.latest = map[string]*auditIncarnation{}
	l.servers = map[interface{}]*auditIncarnation{}
	var names []string
	for number, end := range ends {
		l.nodes[end.to] = fmt.Sprintf("n%d", number)
		names = append(names, strconv.Quote(l.nodes[end.to]))
	}
	name := fmt.Sprintf("%d-%d.part", os.Getpid(), atomic.AddInt32(&auditLogCount, 1))
	file, err := os.Create(filepath.Join(os.Getenv("MINI_RAFT_AUDIT_FOLDER"), name))
	if err != nil {
		l.stop(err.Error())
		return
	}
	auditTell("log", name)
	l.file, l.began = file, time.Now()
	l.room, _ = strconv.ParseInt(os.Getenv("MINI_RAFT_AUDIT_BYTES_MAX"), 10, 64)
	l.writeLine(`{"format":"raft-messages","version":1,"nodes":[` + strings.Join(names, ",") + "]}\n")
}

func (l *auditLog) crash(node string) {
	if server := l.latest[node]; server != nil && !server.crashed {
		server.crashed = true
		l.write(`"ev":"crash","node":%q`, node)
	}
}

func (l *auditLog) send(from *auditIncarnation, to string, replyTo int, method string, body []byte) int {
	optional := ""
	if from.crashed {
		optional += `"ghost":true,`
	}
	if replyTo != 0 {
		optional += fmt.Sprintf(`"reply_to":%d,`, replyTo)
	}
	l.lastID++
	l.lastSent = time.Now()
	l.write(`"ev":"send","id":%d,"src":%q,"dest":%q,%s"type":%s,"body":%s`,
		l.lastID, from.node, to, optional, auditPlain(method), body)
	return l.lastID
}

func (l *auditLog) move(event string, id int, from string, to string) {
	l.write(`"ev":%q,"id":%d,"src":%q,"dest":%q`, event, id, from, to)
}

func (l *auditLog) write(format string, values ...interface{}) {
	if l.file != nil {
		l.writeLine(fmt.Sprintf("{\"t_us\":%d,%s}\n", time.Since(l.began).Microseconds(), fmt.Sprintf(format, values...)))
	}
}

// writeLine uses no buffer, because a failing test may end the process at any time.
func (l *auditLog) writeLine(line string) {
	if l.room -= int64(len(line)); l.room < 0 {
		auditTell("unchecked", "The log reached its largest size before the test ended.")
		l.close()
	} else if _, err := l.file.WriteString(line); err != nil {
		l.stop(err.Error())
	}
}

// stop ends the log for good, because a missing line in its middle would look like a bug in the program.
func (l *auditLog) stop(reason string) {
	auditTell("error", reason)
	l.close()
}

func (l *auditLog) close() {
	if l.file != nil {
		l.file.Close()
		l.file = nil
	}
}

// auditTell passes a line to mini-raft, which learns from `go test -v` during which test it was printed.
func auditTell(kind string, text string) {
	fmt.Printf("\nmini-raft-audit %s %s\n", kind, text)
}
