package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a distribution's features do not name is neither on disk nor in memory.  */
@Tag("smoke")
final class FeatureChoiceTest {
    /** What the distribution's build leaves in system/ for api-v3 and storage-memory. */
    private static final Path MEMORY_SYSTEM = Path.of(System.getProperty("quoin.memory.system"));

    private static final String FEATURES = "api-v3,storage-memory";

    @TempDir
    Path directory;

    @Test
    void aDistributionWithoutXodusHasNoneOnDiskAndServes() throws Exception {
        Path home = directory.resolve("home");
        for (String part : new String[] {"bin", "lib", "features"}) {
            copy(Features.HOME.resolve(part), home.resolve(part));
        }
        copy(MEMORY_SYSTEM, home.resolve("system"));
        Files.createDirectories(home.resolve("etc"));
        Files.writeString(home.resolve("etc/features.cfg"), FEATURES + "\n");

        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files.map(Path::toString)).noneMatch(name -> name.contains("xodus"));
        }
        servesWithoutXodus(home);
    }

    /** Its table's first column has nothing else in quotes. */
    @Test
    void thePageOfDistributionsNamesFeaturesThatThereAre() throws IOException {
        String page = Files.readString(Path.of(System.getProperty("quoin.docs"), "custom-distributions.md"));
        Set<String> known = new HashSet<>(new Features().needed("quoin"));
        known.addAll(List.of("singleton", "cluster-config", "rsa-discovery", "oidc", "deploy", "storage-rocksdb"));
        List<String> named = page.lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1)[1])
                .flatMap(cell -> Arrays.stream(cell.split("[`, ]+", -1)))
                .filter(name -> !name.isEmpty())
                .toList();
        assertThat(named).contains("api-v3").isSubsetOf(known);
    }

    private void servesWithoutXodus(Path home) throws Exception {
        Path classes = directory.resolve("classes.txt");
        try (Server etcd = Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                        .program(home.resolve("bin/etcd"))
                        .variable("QUOIN_JAVA_OPTS", "-Xlog:class+load:file=" + classes)
                        .launch();
                Client client = new Client(etcd.clientPort())) {
            client.putWhenServed("key", "value");
            assertThat(client.range("key")).isEqualTo(Map.of("key", "value"));
            assertThat(etcd.stop()).as(etcd.log()).isZero();
        }
        try (Stream<String> lines = Files.lines(classes)) {
            assertThat(lines.filter(line -> line.contains("dev.quoin.backend.memory.") || line.contains("jetbrains")))
                    .isNotEmpty()
                    .noneMatch(line -> line.contains("jetbrains"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                Files.createDirectories(to.resolve(from.relativize(folder)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
