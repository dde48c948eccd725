package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the internals of libraries that a source file uses. Its text shows the classes that it imports or loads by name. Its class
 * files show the methods that it calls, and the classes that it reaches without naming them.
 */
final class InternalUses {
    private static final String SOURCES = "src/main/java";

    private static final Pattern CLASS_NAME = Pattern.compile("\\b(?:[a-z]\\w*\\.)+[A-Z][\\w$]*");

    /** Xodus, MVStore and Felix do not mark their internals, so every class counts that is not in {@link #API}. */
    private static final Pattern INTERNAL = anyOf(
            ".*\\.(internal|impl|implementation)\\..*",
            "(com\\.)?sun\\..*",
            "(io\\.grpc|com\\.google\\.protobuf)\\.(.*\\.)?Internal\\w*",
            "(jetbrains\\.exodus|org\\.h2|org\\.apache\\.felix)\\..*");

    private static final Pattern API = anyOf(
            // JNA is a library of its own, and the JDK documents the others.
            "com\\.sun\\.(jna|management|net\\.httpserver)\\..*",
            "com\\.sun\\.jndi\\.dns\\.DnsContextFactory",
            // These classes are in xodus-openAPI, except for Environments, which opens a store.
            "jetbrains\\.exodus\\.((Array)?ByteIterable|ByteIterator|ExodusException|OutOfDiskSpaceException)",
            "jetbrains\\.exodus\\.env\\.(Cursor|Environment(s|Config)?|Store(Config)?|Transaction(al\\w+)?)",
            "jetbrains\\.exodus\\.io\\.(Block|DataReader|DataWriter|RemoveBlockType)",
            "jetbrains\\.exodus\\.management\\.Statistics(Item)?",
            "org\\.h2\\.mvstore\\.((MVStore|MVMap)(\\$Builder)?|Cursor|MVStoreException|WriteBuffer|type\\.\\w+)",
            "org\\.apache\\.felix\\.(cm\\.json\\.io|hc\\.api|service\\.command)\\.[A-Z].*");

    /** These methods open private members, or are public only for the library's own use. */
    private static final Pattern INTERNAL_METHODS = anyOf(
            "java\\.lang\\.reflect\\.\\w+\\.(setAccessible|trySetAccessible)\\(.*",
            "java\\.lang\\.invoke\\.MethodHandles\\.privateLookupIn\\(.*",
            "org\\.h2\\.mvstore\\.MVStore\\.((de)?registerVersionUsage|executeFilestoreOperation)\\(.*");

    private static final String GRPC_INTERNAL = "io.grpc.Internal";

    /** Holds the full names of the classes and members that gRPC annotates as internal. */
    private final Set<String> annotated = new HashSet<>();

    InternalUses() throws IOException {
        for (JavaClass type : grpcClasses()) {
            if (type.isAnnotatedWith(GRPC_INTERNAL)) {
                annotated.add(type.getName());
            }
            type.getMembers().stream()
                    .filter(member -> member.isAnnotatedWith(GRPC_INTERNAL))
                    .forEach(member -> annotated.add(member.getFullName()));
        }
        assertThat(annotated).as("what gRPC annotates as internal").isNotEmpty();
    }

    /** gRPC must stay off the class path, where it would change the superclasses that {@link BaselineTest} sees. */
    private static JavaClasses grpcClasses() throws IOException {
        Path folder = BuiltBundle.ROOT.resolve("distribution/target/quoin/system/dev/quoin/lib.grpc");
        try (Stream<Path> files = Files.walk(folder)) {
            return new ClassFileImporter()
                    .withImportOption(location -> !location.contains("io/grpc/internal/"))
                    .importLocations(files.filter(file -> file.toString().endsWith(".jar"))
                            .map(jar -> Location.of(jar.toUri()))
                            .toList());
        }
    }

    /** Returns the simple names of the internal classes and members that a source file uses. */
    Set<String> of(Path source) throws IOException {
        Set<String> types = new HashSet<>();
        Set<String> uses = new TreeSet<>();
        CLASS_NAME.matcher(Files.readString(source)).results().forEach(name -> types.add(name.group()));
        for (JavaClass own : new ClassFileImporter().importPaths(classFiles(source))) {
            own.getDirectDependenciesFromSelf()
                    .forEach(use -> types.add(
                            use.getTargetClass().getBaseComponentType().getName()));
            for (JavaAccess<?> access : own.getAccessesFromSelf()) {
                String member = unshaded(access.getTarget().getFullName());
                if (annotated.contains(member)
                        || INTERNAL_METHODS.matcher(member).matches()) {
                    uses.add(access.getName());
                }
            }
        }
        types.stream()
                .map(InternalUses::unshaded)
                .filter(this::isInternal)
                // A nested class has a name of its own in the table only if its outer class is API.
                .map(type -> isInternal(outermost(type)) ? outermost(type) : type)
                .forEach(type -> uses.add(type.replaceFirst(".*[.$]", "")));
        return uses;
    }

    private boolean isInternal(String type) {
        return annotated.contains(type)
                || annotated.contains(outermost(type))
                || (INTERNAL.matcher(type).matches() && !API.matcher(type).matches());
    }

    /** A module's folder of classes may also hold embedded ones, so only those of the source file are taken. */
    private static List<Path> classFiles(Path source) throws IOException {
        Path root = source;
        while (!root.endsWith(SOURCES)) {
            root = root.getParent();
        }
        Path folder = root.resolve("../../../target/classes")
                .resolve(root.relativize(source.getParent()))
                .normalize();
        String name = className(source);
        assertThat(folder.resolve(name + ".class"))
                .as("build the module of %s first", source)
                .exists();
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> outermost(className(file)).equals(name)).toList();
        }
    }

    static String className(Path file) {
        return file.getFileName().toString().replace(".java", "").replace(".class", "");
    }

    /** The client's relocated copy of gRPC has the same internals as the original. */
    private static String unshaded(String name) {
        return name.replace("dev.quoin.shaded.", "");
    }

    private static String outermost(String type) {
        int nested = type.indexOf('$');
        return nested < 0 ? type : type.substring(0, nested);
    }

    private static Pattern anyOf(String... patterns) {
        return Pattern.compile(String.join("|", patterns));
    }
}
