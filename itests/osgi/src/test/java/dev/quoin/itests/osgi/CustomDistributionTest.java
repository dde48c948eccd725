package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Distributions of one's own. {@code DistributionParentTest} in {@code itests/hosts} builds and runs the example project. */
@Tag("felix")
final class CustomDistributionTest {
    private static final int LINES_MAX = 30;

    @TempDir
    Path folder;

    @Test
    @Tag("smoke")
    void aSmallOneServes() throws Exception {
        Path etcd = build("memory", "api-v3,storage-memory").resolve("bin/etcd");
        try (Server member = Server.of(Server.Kind.QUOIN, folder.resolve("data"))
                        .program(etcd)
                        .start();
                var client = new dev.quoin.itests.support.Client(member)) {
            client.put("color", "blue");
            var read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("color"));
            assertThat(client.keyValues()
                            .range(read.build())
                            .getKvs(0)
                            .getValue()
                            .toStringUtf8())
                    .isEqualTo("blue");
            assertThat(member.stop()).isZero();
        }
    }

    /** Returns the unpacked distribution, which has only the bundles of these features. */
    private Path build(String name, String features) throws Exception {
        new Shell(folder).run("""
                        '%s/bin/quoin-distribution' --features %s --output %s.tar.gz
                        tar xzf %s.tar.gz
                        """.formatted(Features.HOME, features, name, name));
        Path home = folder.resolve(name);
        assertThat(jars(home)).hasSameSizeAs(new Features().expand(features.split(",", -1)));
        assertThat(Files.readString(home.resolve("etc/features.cfg"))).contains(features.replace(",", "\n"));
        return home;
    }

    @Test
    void theProjectIsShortAndThePageShowsIt() throws Exception {
        String pom = Files.readString(
                Path.of(System.getProperty("quoin.examples"), "custom-distribution/distribution/pom.xml"));
        assertThat(pom.lines()).hasSizeLessThanOrEqualTo(LINES_MAX);
        assertThat(Files.readString(Path.of(System.getProperty("quoin.docs"), "custom-distributions.md")))
                .contains(pom.substring(pom.indexOf("<project")));
    }

    private static Stream<String> jars(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("system"))) {
            return files
                    .map(file -> home.resolve("system").relativize(file).toString())
                    .filter(name -> name.endsWith(".jar"))
                    .toList()
                    .stream();
        }
    }
}
