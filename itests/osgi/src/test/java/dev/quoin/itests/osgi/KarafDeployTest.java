package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import dev.quoin.itests.support.TestJar;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin deploy} to a member whose bundles Karaf manages. */
@Tag("felix")
@Tag("long")
final class KarafDeployTest {
    private static final String SECRET = "MARKED-SECRET-";

    private KarafContainer karaf;

    @AfterEach
    void stop() throws IOException {
        if (karaf != null) {
            karaf.close();
            Files.writeString(Path.of("target", "karaf-deploy.log"), karaf.log());
        }
    }

    /** Returns Karaf's files that contain a secret. */
    private String leaks() throws Exception {
        return new Shell(karaf.home().getParent()).run("grep -rlF " + SECRET + " karaf || test $? = 1");
    }

    @Test
    void theMemberTakesAllButTheBundlesAndKarafStoresNoSecret(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        String key = "--signing-key=" + directory.resolve("deploy.key");
        String endpoint = "--endpoints=127.0.0.1:" + port;
        assertThat(Tools.quoin("deploy", "keygen", key).status()).isZero();
        Path secret = Files.writeString(directory.resolve("secret"), SECRET + "1\n");
        Path file = Files.writeString(directory.resolve("cluster.yaml"), """
                bundles: [%s]
                configurations:
                  com.example.plugin: {colour: green}
                  app: {value: {file: %s}}
                required-filters: [limits]
                engine: mvstore
                trial: 100ms
                """.formatted(
                        TestJar.bundle("com.example.unwanted")
                                .headerLines("Bundle-Name: Unwanted")
                                .write(directory.resolve("com.example.unwanted.jar")),
                        secret));
        ApplicationBundle application = new ApplicationBundle(directory);
        karaf = KarafContainer.unpacked(Files.createDirectory(directory.resolve("karaf")));
        try (Client client = new Client(port)) {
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
                    + Path.of(System.getProperty("quoin.kar")).normalize().toUri()
                    + "; feature:install quoin-deploy; bundle:install -s "
                    + application.configured("plugin").toUri());
            karaf.installApplication();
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
            String first = "up " + SECRET + "1";
            application.await("plugin", first);
            assertThat(leaks()).isEmpty();

            Files.writeString(secret, SECRET + "2");
            applied = Tools.quoin("deploy", "apply", file.toString(), key, endpoint, "--timeout=2m");
            assertThat(applied.status()).as(applied.text()).isZero();
            String second = "up " + SECRET + "2";
            application.await("plugin", first, "down", second);

            // This command saves the configuration to a file in etc/.
            karaf.shell("config:property-get -p app value; bundle:stop dev.quoin.deploy");
            karaf = karaf.startedAgain();
            KarafContainer.await("the plugin's start")
                    .untilAsserted(() -> assertThat(karaf.shell("bundle:list -s"))
                            .containsPattern("(Active|Waiting).*application.plugin"));
            String since = "(down," + second + ",)*down";
            application.await("plugin", first, "down", second, since);
            karaf.shell("bundle:start dev.quoin.deploy");
            application.await("plugin", first, "down", second, since, second);
            client.putWhenServed("restarted", "v");
            assertThat(leaks()).isEmpty();
        }
    }
}
