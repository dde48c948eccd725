package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Quoin's own build, in a copy of the checkout whose version no local repository has.
 *
 * <p>It runs {@code mvn test} without installed artifacts, and compares a build after edits with a clean one.
 */
@Tag("long")
final class MavenBuildTest {
    private static final Path ROOT = Path.of("../..");
    private static final String VERSION = "1.99.0-SNAPSHOT";
    private static final String FLAGS = "bundles/gocompat/src/main/java/dev/quoin/gocompat/flags/";

    private static HostProject checkout;

    @BeforeAll
    static void copyTheCheckout(@TempDir Path directory) throws IOException {
        checkout = new HostProject(directory);
        for (String name : Program.output("git", "-C", ROOT, "ls-files", "-z").split("\0", -1)) {
            Path file = ROOT.resolve(name);
            if (name.endsWith("pom.xml")) {
                write(name, Files.readString(file).replaceFirst("<version>\\d[^<]*", "<version>" + VERSION));
            } else if (Files.isRegularFile(file)) {
                Files.createDirectories(checkout.path(name).getParent());
                Files.copy(file, checkout.path(name));
            }
        }
    }

    @Test
    void compilesAndTestsAModuleWithoutPackagingAnother() throws IOException {
        assertThat(checkout.maven(
                        "-pl", "bundles/client", "-am", "test", "-Dsurefire.includes=**/ShadedTransportTest.java"))
                .containsPattern("Tests run: [1-9].* in dev.quoin.client.ShadedTransportTest")
                .doesNotContain("Tests are skipped", "bnd-process", "Building jar");
    }

    @Test
    void aBuildAfterEditsHasTheJarsOfACleanBuild() throws IOException {
        String constant = "package dev.quoin.gocompat.flags; public class Constant { public static final int N = %d; }";
        write(FLAGS + "Constant.java", constant.formatted(1));
        write(
                "bundles/lib.log/src/main/java/dev/quoin/lib/log/Inlined.java",
                "package dev.quoin.lib.log; class Inlined { int n = dev.quoin.gocompat.flags.Constant.N; }");
        List<Path> deleted = List.of(
                write(FLAGS + "Deleted.java", "package dev.quoin.gocompat.flags; class Deleted {}"),
                write("bundles/lib.log/src/main/resources/deleted.txt", ""),
                write(
                        "bundles/rpc/src/main/protobuf/deleted.proto",
                        "syntax = 'proto3'; package dev.quoin.rpc.deleted;"));
        Map<String, Long> before = build();
        assertThat(before)
                .containsKeys(
                        "lib.log/dev/quoin/gocompat/flags/Deleted.class",
                        "lib.log/deleted.txt",
                        "rpc/dev/quoin/rpc/deleted/Deleted.class");

        for (Path file : deleted) {
            Files.delete(file);
        }
        write(FLAGS + "Constant.java", constant.formatted(2));
        // This build changes the constant, and does not reach the module that has inlined it.
        checkout.maven("-DskipTests", "-pl", "bundles/gocompat", "-am", "package");
        Map<String, Long> incremental = build();

        checkout.maven("clean");
        assertThat(incremental).containsExactlyInAnyOrderEntriesOf(build());
    }

    /** Returns the checksums of the entries of two jars: one with generated classes, and one with embedded classes. */
    private static Map<String, Long> build() throws IOException {
        checkout.maven("-DskipTests", "-pl", "bundles/rpc,bundles/lib.log", "-am", "package");
        Map<String, Long> checksums = new HashMap<>();
        for (String module : List.of("rpc", "lib.log")) {
            Path jar = checkout.path("bundles/" + module + "/target/" + module + "-" + VERSION + ".jar");
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream().forEach(entry -> checksums.put(module + "/" + entry.getName(), entry.getCrc()));
            }
        }
        return checksums;
    }

    private static Path write(String name, String content) throws IOException {
        Files.createDirectories(checkout.path(name).getParent());
        return Files.writeString(checkout.path(name), content);
    }
}
