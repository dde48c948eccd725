package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.Ownership;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Intermediary;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The careless callers of all recipes, through each thing that users put in front of three members. */
@Tag("long")
final class IntermediariesTest {
    private static final Duration TTL = Duration.ofSeconds(5);

    private static Cluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = Cluster.of(directory, Collections.nCopies(3, Server.Kind.QUOIN), Server::alwaysEmbedded)
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(Intermediary.class)
    void theRecipesWork(Intermediary intermediary, @TempDir Path directory) throws Exception {
        try (Intermediary.Running running = intermediary.start(directory, cluster.members());
                Mischief mischief = new Mischief(intermediary.name().hashCode());
                Client direct = Client.builder()
                        .endpoints(cluster.endpoints().split(","))
                        .build();
                Client client = through(running).build()) {
            Ownership kept = client.mutex(mischief.prefix + "kept", TTL).lock();
            kept.onLost(reason -> mischief.check(false, "a lease is lost: " + reason));
            BasicCallers basic = new BasicCallers(mischief, client, direct);
            RecipeCallers recipes = new RecipeCallers(
                    mischief, client, direct, () -> through(running).build());
            mischief.caller(() -> {
                direct.put(mischief.prefix + "data/counter", "").join();
                mischief.pause(30);
            });
            mischief.pause((int) TTL.multipliedBy(2).toMillis());
            for (String what : List.of("events", "shared", "own", "leader")) {
                mischief.eventually(
                        "the run makes progress with " + what,
                        () -> mischief.count(what).get() >= 3);
            }
            mischief.calmDown();
            basic.verify();
            mischief.eventually("a candidate leads", recipes::leads);
            recipes.verify();
            mischief.eventually(
                    "all that was given up is deleted",
                    () -> BasicCallers.stored(direct, mischief.prefix + "locks/")
                            .isEmpty());
            mischief.check(kept.isHeld(), "a lease is lost");
            assertThat(mischief.violations).isEmpty();
        }
    }

    private static ClientBuilder through(Intermediary.Running running) {
        return Client.builder().endpoints("127.0.0.1:" + running.port());
    }
}
