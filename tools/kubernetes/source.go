// Reads the API types of one release from its Go source.

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

var scalars = []string{"string", "bool", "int32", "int64", "uint32", "uint64", "float64"}

// Types with their own MarshalJSON, and the decoder's name for each. An unlisted one is an error.
var custom = map[string]string{
	"Time": "time", "MicroTime": "microtime", "Quantity": "quantity", "IntOrString": "intorstring",
	"FieldsV1": "json", "RawExtension": "json", "JSON": "json",
	"JSONSchemaPropsOrArray": "union", "JSONSchemaPropsOrBool": "union", "JSONSchemaPropsOrStringArray": "union",
}

type goPackage struct {
	path    string
	group   *string // the GroupName constant of an API package
	types   map[string]goType
	methods map[string]bool // "Type.Method"
}

// goType is a type expression and the scope that its names are resolved in.
type goType struct {
	expr ast.Expr
	file *ast.File
	pkg  *goPackage
}

func (t goType) with(expr ast.Expr) goType { return goType{expr, t.file, t.pkg} }

type release struct {
	table
	dirs     map[string]string // import path to directory
	packages map[string]*goPackage
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// download returns the directory of a module. If the module asks for a newer Go, the go command
// unpacks it and then fails. This program only parses the source, so that is no obstacle.
func download(module string) string {
	message, _ := exec.Command("go", "mod", "download", module).CombinedOutput()
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	check(err)
	dir := filepath.Join(strings.TrimSpace(string(cache)), module)
	if _, err := os.Stat(dir); err != nil {
		log.Fatalf("cannot download %s: %s", module, message)
	}
	return dir
}

// readRelease takes the directory of each module.
func readRelease(roots map[string]string) table {
	r := release{newTable(), map[string]string{}, map[string]*goPackage{}}
	var apis []string
	for module, root := range roots {
		check(filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
			check(err)
			name := module + strings.TrimPrefix(file, root)
			if entry.IsDir() && path.Dir(name) == openshiftModule && !slices.Contains(openshiftGroups, entry.Name()) {
				return fs.SkipDir
			} else if entry.IsDir() {
				r.dirs[name] = file
			} else if entry.Name() == "generated.proto" && module != "k8s.io/apimachinery" {
				apis = append(apis, path.Dir(name))
			}
			return nil
		}))
	}
	for _, api := range apis {
		pkg := r.load(api)
		apiVersion := path.Join(*pkg.group, path.Base(api))
		for name, t := range pkg.types {
			if hasField(t, "TypeMeta") && hasField(t, "ObjectMeta") {
				r.kinds[apiVersion+" "+name] = r.message(name, t)
			}
		}
	}
	return r.table
}

func (r release) load(importPath string) *goPackage {
	if pkg, ok := r.packages[importPath]; ok {
		return pkg
	}
	pkg := &goPackage{importPath, nil, map[string]goType{}, map[string]bool{}}
	r.packages[importPath] = pkg
	names, err := filepath.Glob(filepath.Join(r.dirs[importPath], "*.go"))
	check(err)
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		check(err)
		ast.Inspect(file, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.TypeSpec:
				pkg.types[n.Name.Name] = goType{n.Type, file, pkg}
			case *ast.ValueSpec:
				if n.Names[0].Name == "GroupName" {
					group := unquote(n.Values[0].(*ast.BasicLit))
					pkg.group = &group
				}
			case *ast.FuncDecl:
				if n.Recv != nil {
					pkg.methods[typeName(n.Recv.List[0].Type)+"."+n.Name.Name] = true
				}
				return false
			}
			return true
		})
	}
	return pkg
}

// qualify returns a type's name in the table. Both projects have a package apps/v1.
func (pkg *goPackage) qualify(name string) string {
	name = path.Base(path.Dir(pkg.path)) + "." + path.Base(pkg.path) + "." + name
	if strings.HasPrefix(pkg.path, openshiftModule) {
		return "openshift." + name
	}
	return name
}

// message adds a struct and the structs that it refers to, and returns its name in the table.
func (r release) message(name string, t goType) string {
	name = t.pkg.qualify(name)
	if r.messages[name] != nil {
		return name
	}
	r.messages[name] = map[int]field{}
	for _, f := range t.expr.(*ast.StructType).Fields.List {
		if f.Tag == nil {
			continue
		}
		tag := reflect.StructTag(unquote(f.Tag))
		proto, options := strings.Split(tag.Get("protobuf"), ","), strings.Split(tag.Get("json"), ",")
		if len(proto) < 2 {
			continue
		}
		number, err := strconv.Atoi(proto[1])
		check(err)
		out := field{name: options[0], rule: "always"}
		out.shape, out.element = r.describe(t.with(f.Type))
		switch {
		case out.name == "" && len(f.Names) == 0:
			out.rule = "inline"
		case slices.Contains(options[1:], "omitzero"):
			out.rule = "omitzero"
		case slices.Contains(options[1:], "omitempty"):
			out.rule = "omitempty"
		}
		if out.name == "" {
			out.name = fieldName(f)
		}
		r.messages[name][number] = out
	}
	return name
}

func (r release) describe(t goType) (shape, element string) {
	elementOf := func(expr ast.Expr) string {
		shape, element := r.describe(t.with(expr))
		if shape == "list" || shape == "map" {
			log.Fatalf("%s: nested collection of %s", t.pkg.path, element)
		}
		return element
	}
	switch e := t.expr.(type) {
	case *ast.StarExpr:
		if shape, element := r.describe(t.with(e.X)); shape != "value" {
			return shape, element
		}
		return "pointer", elementOf(e.X)
	case *ast.MapType:
		return "map", elementOf(e.Value)
	case *ast.ArrayType:
		if typeName(e.Elt) == "byte" {
			return "value", "bytes"
		}
		return "list", elementOf(e.Elt)
	case *ast.Ident:
		if slices.Contains(scalars, e.Name) {
			return "value", e.Name
		}
		return r.describeNamed(t.pkg, e.Name)
	case *ast.SelectorExpr:
		if typeName(e.X) == "time" && e.Sel.Name == "Duration" {
			return "value", "int64"
		}
		for _, spec := range t.file.Imports {
			alias := path.Base(unquote(spec.Path))
			if spec.Name != nil {
				alias = spec.Name.Name
			}
			if alias == typeName(e.X) {
				return r.describeNamed(r.load(unquote(spec.Path)), e.Sel.Name)
			}
		}
	}
	log.Fatalf("%s: unsupported type %#v", t.pkg.path, t.expr)
	return
}

func (r release) describeNamed(pkg *goPackage, name string) (shape, element string) {
	t, ok := pkg.types[name]
	if !ok {
		log.Fatalf("%s has no type %s", pkg.path, name)
	}
	if pkg.methods[name+".MarshalJSON"] {
		switch custom[name] {
		case "":
			log.Fatalf("%s.%s has a JSON form that the decoder lacks", pkg.path, name)
		case "union":
			return "value", "union:" + r.message(name, t)
		}
		return "value", custom[name]
	}
	if _, ok := t.expr.(*ast.StructType); ok {
		return "value", r.message(name, t)
	}
	shape, element = r.describe(t)
	// A named list or map with a Marshal method, such as ExtraValue, is wrapped in a message.
	if (shape == "list" || shape == "map") && pkg.methods[name+".Marshal"] {
		r.messages[pkg.qualify(name)] = map[int]field{1: {"items", shape, element, "always"}}
		return "pointer", "wrapper:" + pkg.qualify(name)
	}
	return shape, element
}

func hasField(t goType, name string) bool {
	s, ok := t.expr.(*ast.StructType)
	return ok && slices.ContainsFunc(s.Fields.List, func(f *ast.Field) bool { return fieldName(f) == name })
}

func fieldName(f *ast.Field) string {
	if len(f.Names) > 0 {
		return f.Names[0].Name
	}
	return typeName(f.Type)
}

func typeName(expr ast.Expr) string {
	switch e := expr.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.StarExpr:
		return typeName(e.X)
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

func unquote(literal *ast.BasicLit) string {
	text, err := strconv.Unquote(literal.Value)
	check(err)
	return text
}
