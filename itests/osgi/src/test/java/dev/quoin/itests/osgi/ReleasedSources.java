package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Jar;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.QuoinRelease;
import dev.quoin.itests.support.Shell;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The examples and the guide's code of one release, from the Git history. Their binaries are compiled against that release's sources of the
 * API, the client and the kits, and import the versions of its packages and libraries. That spares a build of each release.
 */
final class ReleasedSources {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern GUIDE_FILE = Pattern.compile("(?ms)^\\*\\*([\\w./-]+)\\*\\*\\s+```\\w*\\n(.*?)^```$");

    final String commit;
    private final Path tree;
    private final List<Path> apiRoots;

    ReleasedSources(QuoinRelease release, Path directory) throws IOException, InterruptedException {
        commit = release.commit();
        tree = directory.resolve(commit);
        new Shell(tree)
                .run("git -C '" + ROOT + "' archive " + commit
                        + " -- ':!bundles/*/src/test' ':!itests/*/src/test' ':!distribution/tools' | tar -x");
        apiRoots = files(tree, "(bundles|distribution/kits|itests)/[^/]+/src/main/java");
        Path guide = example("own-bundles");
        if (!Files.exists(guide)) {
            String page = Files.readString(
                    files(tree, "distribution/docs/write-your-own-\\w+\\.md").get(0));
            for (MatchResult file : GUIDE_FILE.matcher(page).results().toList()) {
                Files.createDirectories(guide.resolve(file.group(1)).getParent());
                Files.writeString(guide.resolve(file.group(1)), file.group(2));
            }
        }
    }

    /** Returns the folder of an example, which this release may not have. The guide's code is in {@code own-bundles}. */
    Path example(String name) {
        return tree.resolve("distribution/examples").resolve(name);
    }

    /** Makes the one change that an upgrade needs: the version of Quoin in the poms. */
    void upgradePoms() throws IOException {
        String released = Pattern.quote(value(tree, "version"));
        for (Path pom : files(example(""), ".*pom\\.xml")) {
            Files.writeString(
                    pom,
                    Files.readString(pom)
                            .replaceAll(
                                    "(<quoin.version>|dev.quoin</groupId>\\s*<artifactId>[^<]*</artifactId>\\s*<version>)"
                                            + released,
                                    "$1" + value(ROOT, "version")));
        }
    }

    private static String value(Path root, String element) throws IOException {
        return Pattern.compile("<" + element + ">([^<]*)")
                .matcher(Files.readString(root.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    /** Compiles sources against this release if {@code binary} is set, and otherwise against the class path alone. */
    Path compile(List<Path> sources, String classPath, boolean binary) throws IOException {
        Path classes = Files.createTempDirectory(tree, "classes");
        // The client's sources of 1.1.0 name classes of the shaded transport.
        List<Path> jars = libraries();
        jars.add(ROOT.resolve(
                "bundles/client.transport/target/client.transport-" + value(ROOT, "version") + "-shaded.jar"));
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none",
                "-g",
                "-parameters",
                "-implicit:none",
                "-Xprefer:source",
                "-encoding",
                "UTF-8",
                "-d",
                classes.toString(),
                "-cp",
                classPath + File.pathSeparator + join(jars),
                "-sourcepath",
                binary ? join(apiRoots) : classes.toString()));
        sources.forEach(source -> arguments.add(source.toString()));
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments.toArray(String[]::new)))
                .as(messages::toString)
                .isZero();
        return classes;
    }

    private static List<Path> libraries() throws IOException {
        List<Path> jars = new ArrayList<>(files(
                Features.HOME,
                "(system/(dev/quoin/(api|rpc|client|lib.grpc|lib.log)|com/google|io/netty|org/osgi)/.*)\\.jar"));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.matches(".*(org.osgi|jspecify|error_prone).*"))
                .map(Path::of)
                .forEach(jars::add);
        return jars;
    }

    /** Builds an example as a bundle, as bnd's Maven plugin or the guide's commands do. */
    Path bundle(String name, boolean binary) throws Exception {
        Path project = example(name);
        Path classes = compile(files(project, "(?!src/test/).*\\.java"), project.toString(), binary);
        Path file = Path.of(classes + ".jar");
        if (Files.exists(project.resolve("manifest.txt"))) {
            Program.output(
                    Path.of(System.getProperty("java.home"), "bin", "jar"),
                    "--create",
                    "--file",
                    file,
                    "--manifest",
                    project.resolve("manifest.txt"),
                    "-C",
                    project,
                    "component.xml",
                    "-C",
                    classes,
                    ".");
            return file;
        }
        try (Builder bnd = new Builder()) {
            // The example leader-election has this from its parent pom.
            bnd.setImportPackage("!org.jspecify.annotations,*");
            if (Files.exists(project.resolve("bnd.bnd"))) {
                bnd.setProperties(project.resolve("bnd.bnd").toFile());
            }
            bnd.setBundleSymbolicName("com.example." + project.getFileName());
            bnd.setIncludeResource(classes.toString());
            for (Path library : libraries()) {
                bnd.addClasspath(library.toFile());
            }
            Jar jar = bnd.build();
            assertThat(bnd.getErrors()).isEmpty();
            if (binary) {
                Attributes headers = jar.getManifest().getMainAttributes();
                headers.putValue("Import-Package", releasedImports(headers.getValue("Import-Package")));
            }
            jar.write(file.toFile());
        }
        return file;
    }

    /** None of these bundles implements a provider type, so each range reaches from the released version to the next major one. */
    private String releasedImports(String header) throws IOException {
        var imports = new aQute.bnd.header.Parameters(header);
        for (String name : imports.keySet()) {
            String version = "";
            for (Path root : apiRoots) {
                Path info = root.resolve(name.replace('.', '/')).resolve("package-info.java");
                version = Files.exists(info)
                        ? Files.readString(info).replaceFirst("(?s).*Version\\(\"([^\"]*).*", "$1")
                        : version;
            }
            Matcher library = Pattern.compile("(?:io|com.google)\\.(grpc|gson|protobuf).*")
                    .matcher(name);
            String[] parts =
                    (library.matches() ? value(tree, library.group(1) + ".version") : version).split("\\.", -1);
            if (parts.length > 1) {
                imports.get(name)
                        .put("version", "[%s.%s,%d)".formatted(parts[0], parts[1], Integer.parseInt(parts[0]) + 1));
            }
        }
        return imports.toString();
    }

    static List<Path> files(Path root, String pattern) throws IOException {
        Pattern wanted = Pattern.compile(pattern);
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file ->
                            wanted.matcher(root.relativize(file).toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    private static String join(List<Path> paths) {
        return paths.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
