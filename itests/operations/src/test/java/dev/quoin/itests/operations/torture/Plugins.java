package dev.quoin.itests.operations.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.operations.GuardBundle;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The request filter, the limits and the singleton of the members. Only m1 does not require its filters. */
final class Plugins {
    static final List<String> FILTERS = List.of(GuardBundle.NAME, "dev.quoin.limits");

    /** Has one key, and is limited to that. */
    static final String FULL = "full";

    /** No key below it passes the guard. */
    static final String FORBIDDEN = "forbidden";

    static final int TENANT_WATCHERS = 15;

    private static final int TENANT_RATE = 10;
    private static final String LIMITS = "_quoin/filters/limits/";

    private Plugins() {}

    /** Before the member's first start. */
    static void install(Server member, Path directory) {
        try {
            Path bundles = Files.createDirectories(member.data().resolve("quoin.bundles"));
            Files.move(GuardBundle.withSingleton(directory), bundles.resolve(GuardBundle.NAME + ".jar"));
            Path etc = Files.createDirectory(directory.resolve(member.name() + "-etc"));
            Files.write(
                    etc.resolve("dev.quoin.client.cfg"),
                    List.of("endpoints=" + member.endpoint(), "user=root", "password=" + Session.PASSWORD));
            Files.write(
                    etc.resolve("dev.quoin.singleton.cfg"),
                    List.of("client.target=(quoin.role=remote)", "groups=" + GuardBundle.GROUP, "ttl=5"));
            member.variable("QUOIN_CONFIG_DIR", etc.toString()).variable("QUOIN_FEATURES", "quoin,singleton");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!member.name().equals("m1")) {
            member.flags("--required-filters=" + String.join(",", FILTERS));
        }
    }

    /** Returns when every member enforces them. Authentication is still disabled. */
    static void setLimits(Administrator administrator, List<Node> nodes) throws IOException {
        administrator.addRole("quoin-filters");
        administrator.create(FULL + "/only", "v");
        administrator.create(
                LIMITS + "users/" + Administrator.TENANT,
                "{\"requestsPerSecond\":" + TENANT_RATE + ",\"watchers\":" + TENANT_WATCHERS + "}");
        administrator.create(LIMITS + "prefixes/" + FULL + "/", "{\"keys\":1}");
        for (Node node : nodes) {
            node.member().awaitAnswer("/quoin/limits", "\"keys\":1,");
        }
    }

    /** Also finds a write whose client got no answer. */
    static void requireNothingForbidden(Administrator administrator) {
        assertThat(administrator.keys(FORBIDDEN))
                .as("keys that the filter refuses")
                .isEmpty();
        assertThat(administrator.keys(FULL)).as("keys of the full prefix").hasSize(1);
    }
}
