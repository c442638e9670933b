// Ends a test that hangs, and starts and ends the servers of labs that run each as a process.

package hook

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"
)

// The folder with the servers' programs, built from the present source.
var auditPrograms = os.Getenv("MINI_RAFT_AUDIT_PROGRAMS")

// auditRestartTimeout gives the next test its full time. Go's own timeout is for all tests together.
var auditRestartTimeout = func() {}

func init() {
	if filepath.Dir(os.Args[0]) == auditPrograms {
		go auditExitWith(os.Getppid())
	} else if limit, err := time.ParseDuration(os.Getenv("MINI_RAFT_AUDIT_TIMEOUT")); err == nil {
		timer := time.AfterFunc(limit, func() {
			// The stacks show a deadlock.
			debug.SetTraceback("all")
			panic(fmt.Sprint("test timed out after ", limit))
		})
		auditRestartTimeout = func() { timer.Reset(limit) }
	}
}

// AuditProgram returns the program to start instead of this one, which `make` may have built long ago, or never.
func AuditProgram(path string) string {
	built := filepath.Join(auditPrograms, filepath.Base(path))
	if _, err := os.Stat(built); err != nil {
		auditTell("unchecked", fmt.Sprintf("Whether %s was built from the present source, which was not found.", path))
		return path
	}
	return built
}

// auditExitWith ends a server whose tester has died. It would keep the output of the tests open.
func auditExitWith(tester int) {
	for os.Getppid() == tester {
		time.Sleep(100 * time.Millisecond)
	}
	os.Exit(1)
}
