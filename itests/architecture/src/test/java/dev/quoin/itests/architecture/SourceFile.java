package dev.quoin.itests.architecture;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A Java source of ours, measured. */
record SourceFile(Path path, String text, List<Function> functions) {

    /**
     * A method or constructor.
     *
     * @param lines from its first annotation to its last brace
     * @param annotations their simple names
     * @param modifiers the text of its annotations and modifiers, and of those of the classes around it
     */
    record Function(String name, long lines, List<String> annotations, String modifiers) {
        boolean isTest() {
            return Stream.of("Test", "ParameterizedTest", "TestFactory", "Property", "Seeded")
                    .anyMatch(annotations::contains);
        }
    }

    /** Every source below {@code src/<part>/java} of every module. */
    static List<SourceFile> all(String part) throws IOException {
        return all(part, below -> true);
    }

    /** Those of them that are wanted, by their path below the root. */
    static List<SourceFile> all(String part, Predicate<String> wanted) throws IOException {
        List<Path> paths = paths(part, wanted);
        return paths.isEmpty() ? List.of() : parse(paths);
    }

    /** Returns those of the names, each a test class or {@code Class.method}, that stand for no accepted test. */
    static Set<String> missingTests(Collection<String> names, Predicate<Function> accepted) throws IOException {
        Set<String> missing = new TreeSet<>(names);
        Set<String> classes =
                names.stream().map(test -> test.replaceFirst("\\..*", "")).collect(Collectors.toSet());
        for (SourceFile source : all("test", path -> classes.contains(InternalUses.className(Path.of(path))))) {
            String name = InternalUses.className(source.path());
            missing.remove(name);
            source.functions().stream()
                    .filter(Function::isTest)
                    .filter(accepted)
                    .forEach(function -> missing.remove(name + "." + function.name()));
        }
        return missing;
    }

    /** Returns the paths of the wanted sources, without parsing them. */
    static List<Path> paths(String part, Predicate<String> wanted) throws IOException {
        List<Path> paths = new ArrayList<>();
        Files.walkFileTree(BuiltBundle.ROOT, new SimpleFileVisitor<>() {
            // What a build beside this one creates and deletes is nobody's source.
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                String name = folder.getFileName().toString();
                return name.equals("target") || name.equals(".git")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String below = BuiltBundle.ROOT.relativize(file).toString();
                if (below.endsWith(".java") && below.contains("src/" + part + "/java/") && wanted.test(below)) {
                    paths.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return paths;
    }

    long lines() {
        return text.lines().count();
    }

    String name() {
        return BuiltBundle.ROOT.relativize(path).toString();
    }

    private static List<SourceFile> parse(List<Path> paths) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<SourceFile> sources = new ArrayList<>();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(paths));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            for (CompilationUnitTree unit : task.parse()) {
                Path path = Path.of(unit.getSourceFile().toUri());
                sources.add(new SourceFile(path, Files.readString(path), functions(unit, positions)));
            }
        }
        return sources;
    }

    private static List<Function> functions(CompilationUnitTree unit, SourcePositions positions) {
        List<Function> functions = new ArrayList<>();
        LineMap lines = unit.getLineMap();
        new TreeScanner<Void, String>() {
            @Override
            public Void visitClass(ClassTree type, String outer) {
                return super.visitClass(type, outer + type.getModifiers());
            }

            @Override
            public Void visitMethod(MethodTree method, String outer) {
                long first = lines.getLineNumber(positions.getStartPosition(unit, method));
                long last = lines.getLineNumber(positions.getEndPosition(unit, method));
                List<String> annotations = method.getModifiers().getAnnotations().stream()
                        .map(annotation -> annotation.getAnnotationType().toString())
                        .toList();
                functions.add(new Function(
                        method.getName().toString(), last - first + 1, annotations, outer + method.getModifiers()));
                return super.visitMethod(method, outer);
            }
        }.scan(unit, "");
        return functions;
    }
}
