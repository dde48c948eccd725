// Writes the table of Kubernetes types that Decoder follows. The build does not run it. From bundles/kubernetes-decoder:
//
//	go run src/main/go/kubernetes-types.go > src/main/resources/dev/quoin/kubernetes/types.txt
//
// Protobuf descriptors are not enough: JSON names, omitempty and pointers are only in the Go source.
package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// Newest first: the first definition of a type counts. Older releases add the API versions that were removed since.
var modules = []string{"apimachinery@v0.36.0", "api@v0.36.0", "api@v0.34.3", "api@v0.33.0", "api@v0.31.0",
	"api@v0.30.0", "api@v0.28.0", "api@v0.26.0", "api@v0.24.0", "api@v0.19.0"}

// Types with a JSON form of their own, which the decoder knows.
var builtIn = map[string]string{"meta/v1.Time": "time", "meta/v1.MicroTime": "microtime", "meta/v1.FieldsV1": "json",
	"runtime.RawExtension": "json", "resource.Quantity": "quantity", "intstr.IntOrString": "intorstring",
	"types.UID": "string", "types.NodeName": "string"}

type declaration struct {
	expr            ast.Expr
	pkg, apiVersion string
	imports         map[string]string
	numbers         map[string]string // by lower-case name, from generated.proto
}

var declarations = map[string]declaration{}
var lines = map[string]string{}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func short(path string) string {
	return regexp.MustCompile(`^k8s.io/(api/|apimachinery/pkg/(apis/|api/|util/)?)`).ReplaceAllString(path, "")
}

func readPackage(dir, pkg string) {
	proto := string(must(os.ReadFile(dir + "/generated.proto")))
	numbers := map[string]map[string]string{}
	field := regexp.MustCompile(`(?m)^  [^/\n]+ (\w+) = (\d+);`)
	for _, message := range regexp.MustCompile(`(?ms)^message (\w+) \{(.*?)^\}`).FindAllStringSubmatch(proto, -1) {
		numbers[message[1]] = map[string]string{}
		for _, f := range field.FindAllStringSubmatch(message[2], -1) {
			numbers[message[1]][strings.ToLower(f[1])] = f[2]
		}
	}
	group := regexp.MustCompile(`GroupName = "(.*)"`).FindSubmatch(must(os.ReadFile(dir + "/register.go")))[1]
	apiVersion := strings.TrimPrefix(string(group)+"/"+filepath.Base(dir), "/")
	for _, name := range must(filepath.Glob(dir + "/*.go")) {
		if regexp.MustCompile(`_test|generated|swagger`).MatchString(filepath.Base(name)) {
			continue
		}
		file := must(parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution))
		imports := map[string]string{}
		for _, spec := range file.Imports {
			path := strings.Trim(spec.Path.Value, `"`)
			alias := filepath.Base(path)
			if spec.Name != nil {
				alias = spec.Name.Name
			}
			imports[alias] = short(path)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			if spec, ok := node.(*ast.TypeSpec); ok && declarations[pkg+"."+spec.Name.Name].expr == nil {
				declarations[pkg+"."+spec.Name.Name] = declaration{spec.Type, pkg, apiVersion, imports, numbers[spec.Name.Name]}
			}
			_, function := node.(*ast.FuncDecl)
			return !function
		})
	}
}

func typeOf(expr ast.Expr, in declaration) string {
	switch e := expr.(type) {
	case *ast.StarExpr:
		return "*" + typeOf(e.X, in)
	case *ast.MapType:
		return "{}" + typeOf(e.Value, in)
	case *ast.ArrayType:
		return strings.Replace("[]"+typeOf(e.Elt, in), "[]byte", "bytes", 1)
	case *ast.SelectorExpr:
		return named(in.imports[e.X.(*ast.Ident).Name] + "." + e.Sel.Name)
	}
	switch name := expr.(*ast.Ident).Name; name {
	case "string", "bool", "byte":
		return name
	case "int32", "int64":
		return "int"
	default:
		return named(in.pkg + "." + name)
	}
}

func named(name string) string {
	if known, ok := builtIn[name]; ok {
		return known
	}
	d, ok := declarations[name]
	if !ok {
		log.Fatal("unknown type ", name)
	}
	if fields, ok := d.expr.(*ast.StructType); ok {
		if lines[name] == "" {
			lines[name] = name
			lines[name] = name + describe(fields, d)
		}
		return name
	}
	if d.numbers["items"] != "" {
		return "<>" + strings.TrimPrefix(typeOf(d.expr, d), "[]")
	}
	return typeOf(d.expr, d)
}

func describe(fields *ast.StructType, d declaration) (line string) {
	for _, field := range fields.Fields.List {
		goName := regexp.MustCompile(`\w+`).FindAllString(fmt.Sprint(field.Type), -1)
		name := goName[len(goName)-1]
		if len(field.Names) > 0 {
			name = field.Names[0].Name
		}
		if name == "TypeMeta" {
			continue
		}
		tag := reflect.StructTag(strings.Trim(field.Tag.Value, "`"))
		options := strings.Split(tag.Get("json"), ",")
		_, protoName, _ := strings.Cut(tag.Get("protobuf"), "name=")
		protoName, _, _ = strings.Cut(protoName, ",")
		number := ""
		for _, candidate := range []string{protoName, name, options[0]} {
			if n := d.numbers[strings.ToLower(candidate)]; n != "" {
				number = n
			}
		}
		if number == "" {
			log.Fatal("no field number for ", name, " in ", d.pkg)
		}
		if options[0] == "" && len(field.Names) > 0 && !slices.Contains(options, "inline") {
			options[0] = name
		}
		line += " " + number + ":" + options[0] + ":" + typeOf(field.Type, d) + ":"
		for _, option := range options[1:] {
			line += map[string]string{"omitempty": "e", "omitzero": "z"}[option]
		}
	}
	return line
}

func main() {
	for _, module := range modules {
		var download struct{ Dir string }
		must(0, json.Unmarshal(must(exec.Command("go", "mod", "download", "-json", "k8s.io/"+module).Output()), &download))
		root := download.Dir + "/"
		if strings.HasPrefix(module, "apimachinery") {
			readPackage(root+"pkg/apis/meta/v1", "meta/v1")
			continue
		}
		for _, proto := range must(filepath.Glob(root + "*/v*/generated.proto")) {
			readPackage(filepath.Dir(proto), strings.TrimPrefix(filepath.Dir(proto), root))
		}
	}
	for name, d := range declarations {
		if fields, ok := d.expr.(*ast.StructType); ok && d.numbers["metadata"] != "" && d.pkg != "meta/v1" {
			if all := fmt.Sprint(fields.Fields.List[0].Type); strings.Contains(all, "TypeMeta") && len(fields.Fields.List) > 1 &&
				strings.Contains(fmt.Sprint(fields.Fields.List[1].Type), "ObjectMeta") {
				kind := d.apiVersion + "," + name[strings.LastIndex(name, ".")+1:]
				lines[kind] = kind + " " + named(name)
			}
		}
	}
	fmt.Println("# Generated by src/main/go/kubernetes-types.go from k8s.io/api (Apache-2.0). The format is described in TypeTable.")
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		fmt.Println(lines[name])
	}
}
