// Reads the student's files, and inserts text into copies of them.

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

type goPackage struct {
	folder, importPath string
	files              []*file
	structs            map[string]structType
	methods            []method
	// The error of a file that was left out. The compiler reports it too, if it needs that file.
	syntaxError error
}

type file struct {
	*ast.File
	path, text string
	insertions map[token.Pos]string
}

type structType struct {
	*ast.StructType
	file   *file
	fields variables
}

type method struct {
	*ast.FuncDecl
	file                *file
	receiver            variable
	parameters, results variables
}

// variable is a field, a parameter or a result. The name of its type has no star.
type variable struct {
	name, typeName string
	isPointer      bool
}

type variables []variable

// ofType returns the name of the first variable of this type, or "".
func (all variables) ofType(typeName string) string {
	for _, it := range all {
		if it.typeName == typeName && it.name != "_" {
			return it.name
		}
	}
	return ""
}

// parsePackages takes lines with a folder and an import path. Go lists a package again for its tests.
func parsePackages(listed string) (packages []*goPackage) {
	seen := map[string]bool{}
	for _, line := range strings.Split(listed, "\n") {
		if folder, importPath, found := strings.Cut(line, "\t"); found && !seen[folder] {
			seen[folder] = true
			packages = append(packages, parsePackage(folder, importPath))
		}
	}
	return packages
}

func parsePackage(folder string, importPath string) *goPackage {
	p := &goPackage{folder: folder, importPath: importPath, structs: map[string]structType{}}
	entries, err := os.ReadDir(folder)
	check(err)
	for _, entry := range entries {
		if name := entry.Name(); filepath.Ext(name) == ".go" && name[0] != '.' && name[0] != '_' && !entry.IsDir() {
			p.parse(filepath.Join(folder, name))
		}
	}
	return p
}

func (p *goPackage) parse(path string) {
	text, err := os.ReadFile(path)
	check(err)
	// In a set of its own, a position is the offset plus 1.
	syntax, err := parser.ParseFile(token.NewFileSet(), path, text, 0)
	if err != nil {
		p.syntaxError = err
		return
	}
	f := &file{syntax, path, string(text), map[token.Pos]string{}}
	p.files = append(p.files, f)
	ast.Inspect(syntax, func(node ast.Node) bool {
		switch it := node.(type) {
		case *ast.TypeSpec:
			if inner, isStruct := it.Type.(*ast.StructType); isStruct {
				p.structs[it.Name.Name] = structType{inner, f, f.variables(inner.Fields)}
			}
		case *ast.FuncDecl:
			if receiver := f.variables(it.Recv); len(receiver) == 1 && receiver[0].name != "" && it.Body != nil {
				p.methods = append(p.methods, method{it, f, receiver[0], f.variables(it.Type.Params), f.variables(it.Type.Results)})
			}
			return false
		}
		return true
	})
}

func (f *file) variables(list *ast.FieldList) (all variables) {
	if list == nil {
		return nil
	}
	for _, field := range list.List {
		written := f.source(field.Type)
		it := variable{typeName: strings.ReplaceAll(written, "*", ""), isPointer: written[0] == '*'}
		if written == "interface{}" {
			it.typeName = "any"
		}
		if field.Names == nil {
			all = append(all, it)
		}
		for _, name := range field.Names {
			it.name = name.Name
			all = append(all, it)
		}
	}
	return all
}

func (f *file) source(node ast.Node) string { return f.text[node.Pos()-1 : node.End()-1] }

// insert adds no line, so Go's messages name the student's own lines.
func (f *file) insert(at token.Pos, format string, values ...any) {
	f.insertions[at] += fmt.Sprintf(format, values...)
}

func (f *file) patched() string {
	var offsets []int
	for at := range f.insertions {
		offsets = append(offsets, int(at)-1)
	}
	sort.Sort(sort.Reverse(sort.IntSlice(offsets)))
	text := f.text
	for _, offset := range offsets {
		text = text[:offset] + f.insertions[token.Pos(offset+1)] + text[offset:]
	}
	return text
}

func (m method) isNamed(name string) bool { return strings.EqualFold(m.Name.Name, name) }

// beginWith inserts a statement before the method's own.
func (m method) beginWith(format string, values ...any) {
	m.file.insert(m.Body.Lbrace+1, format+";", values...)
}
