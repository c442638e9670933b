// This file records the messages of each test in the format of docs/audit.md.
//
// `mini-raft audit --go-test` adds it to the course's package labrpc with `go test -overlay`. There, overlay.rs
// renames each method that this file wraps (Call becomes unauditedCall), and gives Network and reqMsg a field `audit`.
// The labs ask for Go 1.15, so this file uses nothing newer.

package labrpc

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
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
	// The reflect.Type of the answer to each RPC, by its name.
	auditAnswerTypes sync.Map
)

// auditLog is the log of one network, and so of one test.
type auditLog struct {
	mu sync.Mutex
	// nil before the first server starts, and after the test.
	file  *os.File
	began time.Time
	// The number of bytes that may still be written.
	room   int64
	lastID int
	// The log's name for each of the tester's names of servers.
	nodes map[interface{}]string
	// The ends that were connected since the last start of a server.
	unowned []*auditEnd
	ends    map[interface{}]*auditEnd
	latest  map[string]*auditIncarnation
	servers map[*Server]*auditIncarnation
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

// Call notes the type of the answer, without which its bytes cannot be decoded.
func (e *ClientEnd) Call(method string, args interface{}, answer interface{}) bool {
	auditAnswerTypes.Store(method, reflect.TypeOf(answer))
	return e.unauditedCall(method, args, answer)
}

// Connect notes where an end leads.
func (rn *Network) Connect(endName interface{}, serverName interface{}) {
	l := &rn.audit
	l.mu.Lock()
	if l.ends == nil {
		l.ends = map[interface{}]*auditEnd{}
	}
	l.ends[endName] = &auditEnd{to: serverName}
	l.unowned = append(l.unowned, l.ends[endName])
	l.mu.Unlock()
	rn.unauditedConnect(endName, serverName)
}

// AddServer records a start. Just before it, the tester has connected one end of the new server to each server.
func (rn *Network) AddServer(serverName interface{}, server *Server) {
	l := &rn.audit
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
		l.stop("the tester starts its servers in another way than those of 2023 to 2025")
	}
	rn.unauditedAddServer(serverName, server)
}

// DeleteServer records a crash.
func (rn *Network) DeleteServer(serverName interface{}) {
	l := &rn.audit
	l.mu.Lock()
	defer l.mu.Unlock()
	l.crash(l.nodes[serverName])
	rn.unauditedDeleteServer(serverName)
}

// processReq records that a request is sent, and in the end what became of it or of its answer.
func (rn *Network) processReq(req reqMsg) {
	l := &rn.audit
	// The caller may be changing its struct, so only the transmitted bytes count.
	call := &auditCall{log: l, method: req.svcMeth, request: auditDecode(req.args, req.argsType)}
	l.mu.Lock()
	call.end = l.ends[req.endname]
	call.send()
	l.mu.Unlock()

	caller := req.replyCh
	req.audit, req.replyCh = call, make(chan replyMsg, 1)
	rn.unauditedProcessReq(req)
	answer := <-req.replyCh

	l.mu.Lock()
	switch {
	case call.answerID != 0 && answer.ok:
		l.move("deliver", call.answerID, call.callee(), call.caller())
	case call.answerID != 0:
		l.move("drop", call.answerID, call.callee(), call.caller())
	case call.requestID != 0 && !call.delivered:
		l.move("drop", call.requestID, call.caller(), call.callee())
	}
	l.mu.Unlock()
	caller <- answer
}

// dispatch records that a request is delivered, and that its answer is sent.
func (rs *Server) dispatch(req reqMsg) replyMsg {
	call, l := req.audit, req.audit.log
	l.mu.Lock()
	recorded := call.send()
	if recorded {
		call.delivered = true
		l.move("deliver", call.requestID, call.caller(), call.callee())
	}
	l.mu.Unlock()

	answer := rs.unauditedDispatch(req)
	if !recorded || !answer.ok {
		return answer
	}
	stored, _ := auditAnswerTypes.Load(call.method)
	answerType, _ := stored.(reflect.Type)
	body := auditDecode(answer.reply, answerType)
	l.mu.Lock()
	defer l.mu.Unlock()
	if from := l.servers[rs]; from != nil {
		call.answerID = l.send(from, call.caller(), call.requestID, call.method, body)
	}
	return answer
}

// AuditApply records that a server has applied an entry. The tester's checkLogs calls it.
func AuditApply(tester interface{}, server int, index int, command interface{}) {
	text := auditEncode(nil, reflect.ValueOf(command))
	if l := auditLogOf(tester); l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.write(`"ev":"apply","node":"n%d","index":%d,"command":%s`, server, index, text)
	}
}

// AuditEnd ends the log before the tester's cleanup stops the servers, which need not follow Raft afterwards.
func AuditEnd(tester interface{}) {
	auditLogOf(tester).end()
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

	l.nodes = map[interface{}]string{}
	l.latest = map[string]*auditIncarnation{}
	l.servers = map[*Server]*auditIncarnation{}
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
		auditTell("full", "")
		l.close()
	} else if _, err := l.file.WriteString(line); err != nil {
		l.stop(err.Error())
	}
}

// stop ends the log for good, because a missing line in its middle would look like a mistake of the program.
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

// auditTell passes a line to mini-raft, which learns from `go test -json` during which test it was printed.
func auditTell(kind string, text string) {
	fmt.Printf("\nmini-raft-audit %s %s\n", kind, text)
}

// auditDecode turns the transmitted bytes of a message into JSON.
func auditDecode(data []byte, messageType reflect.Type) []byte {
	if messageType == nil {
		return []byte("{}")
	}
	message := reflect.New(messageType)
	if gob.NewDecoder(bytes.NewReader(data)).DecodeValue(message) != nil {
		return []byte("{}")
	}
	return auditEncode(nil, message)
}

// auditEncode appends a value as JSON. Unlike json.Marshal, it obeys no tags, which could hide a field, and accepts
// every type.
func auditEncode(text []byte, value reflect.Value) []byte {
	switch value.Kind() {
	case reflect.Ptr, reflect.Interface:
		return auditEncode(text, value.Elem())
	case reflect.Struct:
		return auditClose(auditFields(append(text, '{'), value), '}')
	case reflect.Slice, reflect.Array:
		if value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8 {
			return append(text, auditPlain(value.Bytes())...)
		}
		text = append(text, '[')
		for i := 0; i < value.Len(); i++ {
			text = append(auditEncode(text, value.Index(i)), ',')
		}
		return auditClose(text, ']')
	case reflect.Map:
		// json.Marshal sorts the keys, so that equal commands have equal texts.
		items := map[string]json.RawMessage{}
		for _, key := range value.MapKeys() {
			items[fmt.Sprint(key)] = auditEncode(nil, value.MapIndex(key))
		}
		return append(text, auditPlain(items)...)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return strconv.AppendInt(text, value.Int(), 10)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return strconv.AppendUint(text, value.Uint(), 10)
	case reflect.Bool:
		return strconv.AppendBool(text, value.Bool())
	case reflect.Float32, reflect.Float64:
		return append(text, auditPlain(value.Float())...)
	case reflect.String:
		return append(text, auditPlain(value.String())...)
	}
	return append(text, "null"...)
}

// auditFields appends the fields that gob transmits, each with a comma. Those of an embedded struct count as its own.
func auditFields(text []byte, value reflect.Value) []byte {
	structType := value.Type()
	for i := 0; i < value.NumField(); i++ {
		switch field, inner := structType.Field(i), reflect.Indirect(value.Field(i)); {
		case field.PkgPath != "":
		case field.Anonymous && inner.Kind() == reflect.Struct:
			text = auditFields(text, inner)
		default:
			text = append(append(append(text, '"'), field.Name...), `":`...)
			text = append(auditEncode(text, inner), ',')
		}
	}
	return text
}

func auditClose(text []byte, bracket byte) []byte {
	return append(bytes.TrimSuffix(text, []byte(",")), bracket)
}

func auditPlain(value interface{}) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		return []byte("null")
	}
	return text
}
