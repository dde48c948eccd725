package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.TestJar;
import dev.quoin.itests.support.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin deploy} to a member whose bundles Karaf manages. */
@Tag("felix")
@Tag("long")
@EnabledForJreRange(maxVersion = 22, disabledReason = "the shell of Karaf 4.4 needs the Security Manager")
final class KarafDeployTest {
    @Test
    void theMemberTakesAllButTheBundles(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        String key = "--signing-key=" + directory.resolve("deploy.key");
        String endpoint = "--endpoints=127.0.0.1:" + port;
        assertThat(Tools.quoin("deploy", "keygen", key).status()).isZero();
        Path file = Files.writeString(
                directory.resolve("cluster.yaml"), """
                bundles: [%s]
                configurations: {com.example.plugin: {colour: green}}
                required-filters: [limits]
                engine: mvstore
                trial: 100ms
                """.formatted(TestJar.bundle("com.example.unwanted")
                        .headerLines("Bundle-Name: Unwanted")
                        .write(directory.resolve("com.example.unwanted.jar"))));
        try (KarafContainer karaf = KarafContainer.unpacked(directory);
                Client client = new Client(port)) {
            karaf.configure(
                    MemberSettings.ENDPOINT,
                    Map.of(
                            "listen-client-urls",
                            "http://127.0.0.1:" + port,
                            "listen-peer-urls",
                            "http://127.0.0.1:" + Ports.free()));
            karaf.configure(
                    "dev.quoin.member",
                    Map.of("deploy-public-keys", directory.resolve("deploy.pub").toString()));
            karaf.shell("kar:install "
                    + Path.of(System.getProperty("quoin.kar")).normalize().toUri() + "; feature:install quoin-deploy");
            client.putWhenServed("before", "v");

            Output applied = Tools.quoin("deploy", "apply", file.toString(), key, endpoint, "--timeout=2m");
            assertThat(applied.status()).as(applied.text()).isZero();
            assertThat(Tools.quoin("deploy", "status", endpoint).text())
                    .contains("its host manages the bundles")
                    .containsPattern("mvstore +up to date");
            assertThat(karaf.shell("bundle:list -s -t 0; config:property-get -p com.example.plugin colour"))
                    .contains("green")
                    .doesNotContain("com.example.unwanted");
            client.put("after", "v");
        }
    }
}
