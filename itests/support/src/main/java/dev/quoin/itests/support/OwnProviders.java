package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.osgi.Builder;
import aQute.bnd.osgi.Jar;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;

/** Writes into a directory the jars with which a user would provide the WAL, or another core service. */
public record OwnProviders(Path directory) {
    /** The symbolic name of {@link #wrapper}. */
    public static final String WRAPPER = "slowwal";

    /** What the wrapper logs when it has seen a write. */
    public static final String WRAPPER_LINE = "the slowest write of the WAL so far";

    /** The symbolic name of {@link #replacement}. */
    public static final String REPLACEMENT = "com.example.wal";

    /** The source of the wrapper, in the distribution's examples. */
    public static Path wrapperSource() {
        return Distribution.HOME.resolve(
                "../../examples/own-bundles/slowwal/src/main/java/com/example/slowwal/TimedLogs.java");
    }

    /** Builds the manual's example against the API alone, as bnd's Maven plugin does. Its ranking is 100. */
    public Path wrapper() throws Exception {
        Path api = quoins("api");
        Path annotations = Path.of(Component.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path classes = Files.createTempDirectory(directory, "classes");
        String[] arguments = {
            "--release=17",
            "-proc:none",
            "-d",
            classes.toString(),
            "-cp",
            api + File.pathSeparator + annotations,
            wrapperSource().toString()
        };
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages);
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments))
                .as(messages::toString)
                .isZero();
        Path file = directory.resolve(WRAPPER + ".jar");
        try (Builder bnd = new Builder()) {
            bnd.setBundleSymbolicName(WRAPPER);
            bnd.setBundleVersion("1.0.0");
            bnd.setIncludeResource(classes.toString());
            bnd.addClasspath(api.toFile());
            Jar jar = bnd.build();
            assertThat(bnd.getErrors()).isEmpty();
            jar.write(file.toFile());
        }
        return file;
    }

    /** Returns a complete WAL with the ranking 50. */
    public Path replacement() throws IOException {
        return renamed("wal");
    }

    /** Returns a {@link #replacement} that has other names for its files, and so finds none of Quoin's. */
    public Path withOwnFormat() throws IOException {
        return TestJar.copyOf(replacement())
                .edit((path, content) -> path.endsWith("/SegmentName.class")
                        ? new String(content, ISO_8859_1)
                                .replace("%016x.wal", "%016x.own")
                                .replace("\\.wal", "\\.own")
                                .getBytes(ISO_8859_1)
                        : content)
                .write(directory.resolve("own-format.jar"));
    }

    /** Returns a copy of one of Quoin's bundles as {@code com.example.NAME}, whose services have the ranking 50. */
    public Path renamed(String bundle) throws IOException {
        String name = "com.example." + bundle;
        String ranking = "<property name='service.ranking' type='Integer' value='50'/>";
        return TestJar.copyOf(quoins(bundle))
                .header("Bundle-SymbolicName", name)
                .version("1.0.0")
                .edit((path, content) -> path.startsWith("OSGI-INF/dev.quoin.") && path.endsWith(".xml")
                        ? new String(content, UTF_8)
                                .replace("<service>", ranking + "<service>")
                                .replace("name=\"dev.quoin." + bundle + ".", "name=\"" + name + ".")
                                .getBytes(UTF_8)
                        : content)
                .write(directory.resolve(name + ".jar"));
    }

    /** Returns a copy of Quoin's bundle {@code wal} under its own name, with the version 9.0.0. */
    public Path patched() throws IOException {
        return TestJar.copyOf(quoins("wal")).version("9.0.0").write(directory.resolve("patched.jar"));
    }

    private static Path quoins(String bundle) throws IOException {
        try (Stream<Path> files = Files.walk(Distribution.HOME.resolve("system/dev/quoin/" + bundle))) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
