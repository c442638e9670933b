// Finds the places for the hooks. The course and its students rename and move things, so most are found by their types
// or by what they do. Only those in the network are required.

package main

import (
	"fmt"
	"go/ast"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

// network is the course's package labrpc.
type network struct {
	*goPackage
	addServer method
}

// patch returns the text of each file of the overlay, by its path.
func patch(packages []*goPackage, raft string) map[string]string {
	raft, err := filepath.EvalSymlinks(raft)
	check(err)
	n := findNetwork(packages)
	n.hookServers()
	n.hookMessages()
	texts := n.hookFiles(embeddedFields(packages))
	for _, p := range packages {
		// Go may name the folder by a link in GOPATH.
		if folder, _ := filepath.EvalSymlinks(p.folder); folder == raft {
			n.hookTester(p)
		} else {
			n.hookPrograms(p)
		}
		for _, f := range p.files {
			if len(f.insertions) > 0 {
				texts[f.path] = f.patched()
			}
		}
	}
	return texts
}

// findNetwork takes the first match, because Go lists a package before those that use it.
func findNetwork(packages []*goPackage) network {
	for _, p := range packages {
		for _, m := range p.methods {
			if m.isNamed("AddServer") && len(m.parameters) == 2 && m.parameters[1].isPointer {
				return network{p, m}
			}
		}
	}
	for _, p := range packages {
		check(p.syntaxError)
	}
	refuse("the tests use no network with a method AddServer, such as labrpc")
	return network{}
}

func refuse(cause string) {
	check(fmt.Errorf("These labs have another layout: %s.\n"+
		"Restore the course's labrpc, or let the tester write a message log: see docs/audit.md", cause))
}

// only returns the one method of a type that fits. A wrong choice among several could accuse a correct program.
func (n network) only(receiver string, description string, fits func(method) bool) method {
	var found []method
	for _, m := range n.methods {
		if m.receiver.typeName == receiver && fits(m) {
			found = append(found, m)
		}
	}
	// A helper has the same types as the method that calls it.
	var outermost []method
	for _, m := range found {
		isHelper := false
		for _, other := range found {
			isHelper = isHelper || other.Name != m.Name &&
				strings.Contains(other.file.source(other.Body), other.receiver.name+"."+m.Name.Name+"(")
		}
		if !isHelper {
			outermost = append(outermost, m)
		}
	}
	if len(outermost) != 1 {
		check(n.syntaxError)
		refuse(fmt.Sprintf("%s needs one method %s, and has %d", receiver, description, len(outermost)))
	}
	return outermost[0]
}

// hookServers records links, starts and crashes. These methods keep their names, because the testers of all labs call them.
func (n network) hookServers() {
	typeName := n.addServer.receiver.typeName
	n.addField(typeName, "miniRaft auditLog")
	for _, hook := range []struct {
		name, call string
		parameters int
	}{{"Connect", "connect", 2}, {"AddServer", "addServer", 2}, {"DeleteServer", "deleteServer", 1}} {
		m := n.only(typeName, hook.name, func(m method) bool { return m.isNamed(hook.name) && len(m.parameters) == hook.parameters })
		var arguments []string
		for _, parameter := range m.parameters {
			arguments = append(arguments, parameter.name)
		}
		m.beginWith("%s.miniRaft.%s(%s)", m.receiver.name, hook.call, strings.Join(arguments, ", "))
	}
}

// hookMessages records each request in the network's method that carries it, and in the server's that answers it.
func (n network) hookMessages() {
	carry := n.only(n.addServer.receiver.typeName, "that takes a request with a channel for its answer", func(m method) bool {
		return len(m.parameters) == 1 && len(m.results) == 0 && n.answerType(m.parameters[0].typeName) != ""
	})
	request := carry.parameters[0]
	answerType := n.answerType(request.typeName)
	// field returns the first field of a struct that has this type.
	field := func(structName string, typeName string) string {
		name := n.structs[structName].fields.ofType(typeName)
		if name == "" {
			refuse(fmt.Sprintf("%s has no field of the type %s", structName, typeName))
		}
		return name
	}
	ofRequest := func(typeName string) string { return request.name + "." + field(request.typeName, typeName) }

	n.addField(request.typeName, "miniRaft *auditCall")
	if request.isPointer {
		carry.beginWith("miniRaftCopy := *%[1]s; %[1]s = &miniRaftCopy", request.name)
	}
	carry.beginWith("%s.miniRaft = %s.miniRaft.request(%s, %s, %s)",
		request.name, carry.receiver.name, ofRequest("any"), ofRequest("string"), ofRequest("[]byte"))
	dispatch := n.only(n.addServer.parameters[1].typeName, "that answers a request", func(m method) bool {
		return m.parameters.ofType(request.typeName) != "" && len(m.results) == 1 && m.results[0].typeName == answerType
	})
	result := dispatch.Type.Results.List[0].Type
	// The answer takes a detour, so that it is in the log before the caller acts on it.
	carry.beginWith("{ auditedCall, toCaller, detour := %[1]s.miniRaft, %[2]s, make(chan %[3]s, 1); %[2]s = detour; "+
		"go func() { it := <-detour; auditedCall.finish(it.%[4]s); toCaller <- it }() }",
		request.name, ofRequest("chan "+answerType), dispatch.file.source(result), field(answerType, "bool"))

	answer := dispatch.results[0].name
	if answer == "" {
		answer = "miniRaftAnswer"
		if dispatch.Type.Results.Opening.IsValid() {
			dispatch.file.insert(result.Pos(), "%s ", answer)
		} else {
			dispatch.file.insert(result.Pos(), "(%s ", answer)
			dispatch.file.insert(result.End(), ")")
		}
	}
	dispatch.beginWith("%[1]s.miniRaft.deliver(); defer func() { %[1]s.miniRaft.answer(%[2]s, %[3]s.%[4]s, %[3]s.%[5]s) }()",
		dispatch.parameters.ofType(request.typeName), dispatch.receiver.name, answer, field(answerType, "bool"), field(answerType, "[]byte"))
}

// answerType returns the struct for which this struct has a channel, or "".
func (n network) answerType(request string) string {
	for _, field := range n.structs[request].fields {
		if _, element, _ := strings.Cut(field.typeName, "chan "); n.structs[element].file != nil {
			return element
		}
	}
	return ""
}

func (n network) addField(structName string, field string) {
	it := n.structs[structName]
	if it.file == nil {
		check(n.syntaxError)
		refuse(structName + " is not a struct")
	}
	it.file.insert(it.Fields.Opening+1, "%s;", field)
}

// embeddedFields returns the statements that fill auditEmbedded.
func embeddedFields(packages []*goPackage) (statements []string) {
	for _, p := range packages {
		for name, it := range p.structs {
			for _, field := range it.fields {
				if field.name == "" {
					key := "." + field.typeName[strings.LastIndex(field.typeName, ".")+1:]
					statements = append(statements, fmt.Sprintf("auditEmbedded[%q], auditEmbedded[%q] = true, true", name+key, key))
				}
			}
		}
	}
	// With the same text, Go need not compile again.
	sort.Strings(statements)
	return statements
}

// hookFiles returns the files of ../hook as files of the network, with one more that runs these statements.
func (n network) hookFiles(settings []string) map[string]string {
	texts := map[string]string{}
	clause := "\npackage " + n.addServer.file.Name.Name
	prefix := filepath.Join(n.folder, "mini_raft_audit_")
	texts[prefix+"settings.go"] = clause + "\nfunc init() {\n" + strings.Join(settings, "\n") + "\n}\n"
	entries, err := os.ReadDir(filepath.Join(scratch, "hook"))
	check(err)
	for _, entry := range entries {
		text, err := os.ReadFile(filepath.Join(scratch, "hook", entry.Name()))
		check(err)
		texts[prefix+entry.Name()] = strings.Replace(string(text), "\npackage hook", clause, 1)
	}
	return texts
}

// hookTester records what servers apply, and when a test ends. The tester is the struct with the network or the test.
func (n network) hookTester(p *goPackage) {
	networkType := n.addServer.file.Name.Name + "." + n.addServer.receiver.typeName
	for _, m := range p.methods {
		if fields := p.structs[m.receiver.typeName].fields; !m.receiver.isPointer ||
			fields.ofType("testing.T") == "" && fields.ofType(networkType) == "" {
			continue
		}
		server := m.parameters.ofType("int")
		if m.isNamed("cleanup") {
			m.beginWith("%s(%s)", n.imported(m.file, "AuditEnd"), m.receiver.name)
		} else if m.isNamed("checkLogs") && len(m.parameters) == 2 && m.parameters[0].name == server {
			m.beginWith("%s(%s, %s, %s)", n.imported(m.file, "AuditApply"), m.receiver.name, server, m.parameters[1].name)
		} else if store, message := findStore(m, server); store != nil {
			m.file.insert(store.Pos(), "%s(%s, %s, %s);", n.imported(m.file, "AuditApply"), m.receiver.name, server, message)
		}
	}
}

// findStore returns the statement that notes an applied command, such as logs[server][message.CommandIndex] = command.
// Before 2021 it has no method of its own.
func findStore(m method, server string) (store ast.Stmt, message string) {
	ast.Inspect(m.Body, func(node ast.Node) bool {
		if it, isAssignment := node.(*ast.AssignStmt); isAssignment && store == nil {
			_, index, _ := strings.Cut(m.file.source(it.Lhs[0]), "["+server+"][")
			if name, field, _ := strings.Cut(index, "."); field == "CommandIndex]" || field == "Index]" {
				store, message = it, name
			}
		}
		return true
	})
	return store, message
}

// hookPrograms makes a tester that runs its servers as processes start the program of buildServers.
func (n network) hookPrograms(p *goPackage) {
	for _, f := range p.files {
		// Another package may be one that the network imports.
		if !strings.Contains(f.text, filepath.Base(n.folder)+`"`) {
			continue
		}
		ast.Inspect(f.File, func(node ast.Node) bool {
			if call, isCall := node.(*ast.CallExpr); isCall && f.source(call.Fun) == "exec.Command" && len(call.Args) > 0 {
				f.insert(call.Args[0].Pos(), "%s(", n.imported(f, "AuditProgram"))
				f.insert(call.Args[0].End(), ")")
			}
			return true
		})
	}
}

// imported makes a function of the hook available in a file, and returns its name there.
func (n network) imported(f *file, function string) string {
	folder, path := filepath.Dir(f.path), n.importPath
	if folder == n.folder {
		return function
	}
	// That is how Go lists a package that is imported by a relative path.
	if strings.HasPrefix(path, "_") {
		relative, err := filepath.Rel(folder, n.folder)
		check(err)
		path = filepath.ToSlash(relative)
		if !strings.HasPrefix(path, "..") {
			path = "./" + path
		}
	}
	f.insertions[f.Name.End()] = fmt.Sprintf("; import miniRaft %q", path)
	return "miniRaft." + function
}
