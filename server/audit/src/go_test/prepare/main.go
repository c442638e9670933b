// Command prepare makes a student's labs ready for recording. It is written in Go to use Go's own parser.
//
//	prepare overlay [BUILD FLAGS]   in the folder of Raft; prints the variables that go needs there, one in a line
//	prepare tool TOOL [ARGUMENTS]   for go's -toolexec
//
// It writes only into its own folder, which has a copy of ../hook.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

var (
	scratch     = filepath.Dir(os.Args[0])
	overlayPath = filepath.Join(scratch, "overlay.json")
)

// overlay is the file for go's -overlay.
type overlay struct {
	Replace map[string]string
}

func main() {
	if os.Args[1] == "tool" {
		runTool(os.Args[2], os.Args[3:])
		return
	}
	raft, err := os.Getwd()
	check(err)
	flags := os.Args[2:]
	packages, environment := loadPackages(raft, flags)
	writeOverlay(patch(packages, raft))
	buildServers(raft, flags, environment)
	fmt.Println(strings.Join(environment, "\n"))
}

// loadPackages returns the packages that the tests use, and the first environment in which Go finds them all.
func loadPackages(raft string, flags []string) ([]*goPackage, []string) {
	// Packages from the module cache have a version, and an overlay must not replace their files.
	const format = `{{if not .Standard}}{{if not (and .Module .Module.Version (not .Module.Replace))}}` +
		"{{.Dir}}\t{{.ImportPath}}{{end}}{{end}}"
	var environment []string
	var failure error
	// The labs have a go.mod since 2021. The 2020 labs import "../labrpc", and older ones "labrpc".
	for attempt := 0; attempt < 3; attempt++ {
		if attempt == 1 {
			environment = append(environment, "GO111MODULE=off")
		} else if attempt == 2 {
			environment = append(environment, "GOPATH="+goPath(raft))
		}
		listed, err := runGo(environment, append([]string{"list", "-deps", "-test", "-f", format}, flags...))
		if err == nil {
			return parsePackages(listed), environment
		}
		if failure == nil || !isInModule() {
			failure = err
		}
	}
	check(failure)
	return nil, nil
}

func isInModule() bool {
	path, _ := runGo(nil, []string{"env", "GOMOD"})
	return strings.Contains(path, "go.mod")
}

// goPath returns a GOPATH in which the labs have the path by which Raft imports them.
func goPath(raft string) string {
	source, prefix := filepath.Dir(raft), ""
	for _, f := range parsePackage(raft, "").files {
		for _, it := range f.Imports {
			if path := strings.Trim(it.Path.Value, `"`); strings.HasSuffix(path, "/labrpc") && !strings.Contains(path, "..") {
				prefix = filepath.Dir(path)
			}
		}
	}
	root := filepath.Dir(source)
	if filepath.Join(root, "src", prefix) != source {
		root = filepath.Join(scratch, "gopath")
		link := filepath.Join(root, "src", prefix)
		check(os.MkdirAll(filepath.Dir(link), 0o700))
		// Where links are forbidden, Go names the packages that it misses.
		_ = os.Symlink(source, link)
	}
	own, _ := runGo(nil, []string{"env", "GOPATH"})
	return root + string(filepath.ListSeparator) + strings.TrimSpace(own)
}

func writeOverlay(texts map[string]string) {
	copies := map[string]string{}
	for path, text := range texts {
		folder, err := os.MkdirTemp(scratch, "patched")
		check(err)
		copies[path] = filepath.Join(folder, filepath.Base(path))
		check(os.WriteFile(copies[path], []byte(text), 0o600))
	}
	text, err := json.Marshal(overlay{copies})
	check(err)
	check(os.WriteFile(overlayPath, text, 0o600))
}

// buildServers does what the Makefile of the labs does since 2026: it builds main/raft1d.go for the folder raft1.
func buildServers(raft string, flags []string, environment []string) {
	name := filepath.Base(raft) + "d"
	if sources, _ := filepath.Glob(filepath.Join("..", "*", name+".go")); len(sources) == 1 {
		program := filepath.Join(os.Getenv("MINI_RAFT_AUDIT_PROGRAMS"), name)
		arguments := append([]string{"build", "-overlay", overlayPath, "-o", program}, flags...)
		_, err := runGo(environment, append(arguments, sources[0]))
		check(err)
	}
}

// runTool runs a tool of the compiler. Go gives `cover` the originals of the overlay's files (golang/go#73802), which
// would lose the hooks.
func runTool(tool string, arguments []string) {
	if strings.TrimSuffix(filepath.Base(tool), ".exe") == "cover" {
		var files overlay
		text, err := os.ReadFile(overlayPath)
		check(err)
		check(json.Unmarshal(text, &files))
		for number, argument := range arguments {
			if patched, found := files.Replace[argument]; found {
				arguments[number] = patched
			}
		}
	}
	command := exec.Command(tool, arguments...)
	command.Stdin, command.Stdout, command.Stderr = os.Stdin, os.Stdout, os.Stderr
	err := command.Run()
	if ended, hasRun := err.(*exec.ExitError); hasRun {
		os.Exit(ended.ExitCode())
	}
	check(err)
}

func runGo(environment []string, arguments []string) (string, error) {
	var said bytes.Buffer
	command := exec.Command("go", arguments...)
	command.Env, command.Stderr = append(os.Environ(), environment...), &said
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("`go %s` failed:\n%s", arguments[0], &said)
	}
	return string(output), nil
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
