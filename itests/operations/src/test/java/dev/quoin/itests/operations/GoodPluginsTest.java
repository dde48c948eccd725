package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of a change let correct plugins pass. {@code DeployBadPluginsTest} has those that must fail. */
@Tag("long")
final class GoodPluginsTest {
    private static final String NAME = "com.example.good";

    /** Longer than SCR waits for a component's lock, and than an update waits for a missing service. */
    private static final int SLOW_MILLIS = 7_000;

    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" init="1">
              <implementation class="com.example.good.GoodFilter"/>
              <property name="millis" value="%d"/>
              <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
            </scr:component>
            """;

    @TempDir
    Path directory;

    private Deployer deployer;
    private Server member;
    private int version;

    @BeforeEach
    void start() throws IOException {
        deployer = new Deployer(directory);
        member = deployer.trustedBy(Members.embedded(directory.resolve("data"))).startReady();
        deployer.use("--endpoints=" + member.endpoint());
    }

    @AfterEach
    void stop() {
        Optional.ofNullable(member).ifPresent(Server::close);
    }

    @Test
    void aVersionMayDropOrRenameComponentsButNotLoseThemAll() throws IOException {
        apply(jar(0, "a", "b"), "");
        requireFilters("a", "b");
        apply(jar(0, "a"), "");
        requireFilters("a");
        apply(jar(0, "c"), "");
        requireFilters("c");

        assertThat(deployer.fails("apply", deployer.text("bundles: '" + jar(0) + "'")))
                .contains("component c was active and is gone", "apply a file without the bundle")
                .doesNotContain("quoin bundle stop");
        requireFilters("c");
    }

    @Test
    void aFilterMayMoveToABundleOfAnotherName() throws IOException {
        deployer.succeeds("apply", deployer.file("xodus", deployer.rule(1, "")));
        apply(jar(0, "a"), "");
        requireFilters("a");
        Cluster.put(member, "forbidden/earlier", "v");
    }

    @Test
    void aPluginMayBeSlowToStartWhenItIsInstalledUpdatedOrConfigured() throws IOException {
        apply(jar(SLOW_MILLIS, "a"), "");
        requireFilters("a");
        Path second = jar(SLOW_MILLIS, "b");
        apply(second, "");
        requireFilters("b");
        apply(second, "b: {colour: green}");
        requireFilters("b");
        member.quoin("bundle", "update", NAME, jar(SLOW_MILLIS, "c").toString());
        requireFilters("c");
    }

    private void apply(Path jar, String configurations) throws IOException {
        deployer.succeeds("apply", deployer.text("""
                bundles: '%s'
                configurations: {%s}
                required-filters: com.example.good
                samples: {put: forbidden, expect: refuse}
                trial: 100ms
                """.formatted(jar, configurations)));
        deployer.succeeds("status", "--check");
    }

    private void requireFilters(String... components) {
        try (Client client = new Client(member)) {
            for (String key : List.of("a", "b", "c")) {
                if (List.of(components).contains(key)) {
                    assertThatThrownBy(() -> client.put(key, "v")).hasMessageContaining(GuardBundle.REFUSAL);
                } else {
                    client.put(key, "v");
                }
            }
        }
    }

    private Path jar(int startMillis, String... components) throws IOException {
        Map<String, String> files = new TreeMap<>();
        for (String component : components) {
            files.put(component + ".xml", COMPONENT.formatted(component, startMillis));
        }
        version++;
        return ThirdParty.pack(
                directory,
                NAME,
                version + ".0.0",
                Map.of(
                        "Import-Package",
                        "com.google.protobuf,dev.quoin.api.filter,dev.quoin.api.server,dev.quoin.rpc.etcdserverpb",
                        "Service-Component",
                        String.join(",", files.keySet())),
                files);
    }
}
