package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java client's callers give up, ask again, block, throw and end, while relays stall, cut and lose replies, and members
 * restart. The seed chooses what happens, but not the order of the threads.
 */
final class CarelessCallersTest {
    private static final int FAULTS = 8;
    private static final int RESTART_AT = 3;

    /** With {@code -Drecipes=false} the test also runs on the client of an earlier release. */
    private static final boolean RECIPES = Boolean.parseBoolean(System.getProperty("recipes", "true"));

    @TempDir
    Path directory;

    private final List<TcpRelay> relays = new ArrayList<>();
    private Cluster cluster;

    @AfterEach
    void stop() throws IOException {
        for (TcpRelay relay : relays) {
            relay.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Seeded(count = 1)
    @Tag("long")
    void onQuoin(long seed) throws Exception {
        run(Server.Kind.QUOIN, seed);
    }

    @Seeded(count = 1)
    void onEtcd(long seed) throws Exception {
        run(Server.Kind.ETCD, seed);
    }

    private void run(Server.Kind kind, long seed) throws Exception {
        if (cluster == null) {
            cluster = Cluster.of(directory, Collections.nCopies(3, kind), Server::embedded)
                    .start();
            for (Server member : cluster.members()) {
                relays.add(new TcpRelay(member.clientPort()));
            }
        }
        ExecutorService fewThreads = Executors.newFixedThreadPool(2);
        try (Mischief mischief = new Mischief(seed);
                Client direct = Client.builder()
                        .endpoints(cluster.endpoints().split(","))
                        .build();
                Client anywhere = Client.builder()
                        .endpoints(relays.stream().map(TcpRelay::url).toList())
                        .build();
                Client narrow = throughOneRelay(mischief).executor(fewThreads).build()) {
            relays.forEach(relay -> relay.roundTrip(Duration.ofMillis(mischief.oneIn(3) ? 20 : 0)));
            List<BasicCallers> basic = Stream.of(anywhere, narrow)
                    .map(client -> new BasicCallers(mischief, client, direct))
                    .toList();
            List<RecipeCallers> recipes = Stream.of(anywhere, narrow)
                    .filter(client -> RECIPES)
                    .map(client -> new RecipeCallers(
                            mischief,
                            client,
                            direct,
                            () -> throughOneRelay(mischief).build()))
                    .toList();
            mischief.caller(() -> write(mischief, direct));
            for (int i = 0; i < FAULTS; i++) {
                disturb(mischief, i == RESTART_AT);
            }
            for (String what : RECIPES ? List.of("events", "shared", "own", "leader") : List.of("events", "shared")) {
                mischief.eventually(
                        "the run makes progress with " + what,
                        () -> mischief.count(what).get() >= 3);
            }
            mischief.calmDown();
            basic.forEach(BasicCallers::verify);
            mischief.eventually(
                    "a candidate leads", () -> !RECIPES || recipes.stream().anyMatch(RecipeCallers::leads));
            recipes.forEach(RecipeCallers::verify);
            mischief.eventually(
                    "all that was given up is deleted",
                    () -> BasicCallers.stored(direct, mischief.prefix + "locks/")
                            .isEmpty());
            assertThat(mischief.violations).isEmpty();
        } finally {
            fewThreads.shutdown();
        }
    }

    private ClientBuilder throughOneRelay(Mischief mischief) {
        return Client.builder().endpoints(relays.get(mischief.random.nextInt(3)).url());
    }

    private static void write(Mischief mischief, Client direct) {
        String key = mischief.prefix + "data/" + mischief.random.nextInt(5);
        (mischief.oneIn(3) ? direct.delete(key) : direct.put(key, "" + mischief.millis())).join();
        long revision = direct.put(mischief.prefix + "data/counter", "")
                .join()
                .getHeader()
                .getRevision();
        if (mischief.oneIn(40)) {
            direct.call(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder().setRevision(revision).build())
                    .join();
        }
        mischief.pause(30);
    }

    private void disturb(Mischief mischief, boolean restart) throws IOException {
        mischief.pause(300 + mischief.millis());
        if (restart) {
            Server member = cluster.member(mischief.random.nextInt(3));
            mischief.restarting = true;
            member.stop();
            member.start();
            mischief.restarting = false;
            return;
        }
        List<TcpRelay> hit = mischief.oneIn(2) ? relays : List.of(relays.get(mischief.random.nextInt(3)));
        hit.forEach(mischief.oneIn(2) ? TcpRelay::hang : TcpRelay::holdReplies);
        // The long stall outlasts the short leases.
        mischief.pause(mischief.oneIn(12) ? 2500 : mischief.millis());
        for (TcpRelay relay : hit) {
            if (mischief.oneIn(2)) {
                relay.cut();
            }
            relay.restore();
        }
    }
}
