package dev.quoin.compat.swap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.admin.OperationEvent;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that is killed at any moment of a switch: one backend is valid then, with all that was acknowledged. */
@Tag("long")
class SwapKillTest {

    private static final int KILLS = 3;
    private static final int KEYS = 5_000;

    /** More would keep two processors busy, and what a copy does beside writers takes longer the busier they are. */
    private static final int PER_SECOND = 100;

    private static final List<String> BACKENDS = List.of("xodus", "mvstore", "memory");

    @TempDir
    Path directory;

    @Test
    void leavesOneValidBackendAndLosesNothing() throws Exception {
        long seed = Seeds.one();
        System.out.println("-Dseed=" + seed);
        Random random = new Random(seed);
        Path data = directory.resolve("data");
        Keys keys = new Keys(KEYS);
        long revision;
        int hash;
        long switchMillis;
        try (Server server = Server.start(Server.Kind.QUOIN, data);
                Client client = new Client(server);
                Admin admin = new Admin(data)) {
            keys.fill(client, random);
            switchMillis = millisToSwitch(client, admin, keys, random);
            revision = keys.revision(client);
            hash = Keys.hash(client, revision);
            server.kill();
        }
        int changed = 0;
        String active = "mvstore";
        IntPredicate due = Seeds.rounds(KILLS);
        int kill = 0;
        for (; due.test(kill); kill++) {
            try (Server server = Server.start(Server.Kind.QUOIN, data);
                    Client client = new Client(server);
                    Admin admin = new Admin(data)) {
                String context = "seed " + seed + ", kill " + kill;
                assertOneStore(data, admin, context);
                changed += admin.active().contains(active) ? 0 : 1;
                active = admin.active().get(0);
                assertThat(Keys.hash(client, revision)).as(context).isEqualTo(hash);
                keys.checkSince(revision, client);
                revision = keys.revision(client);
                hash = Keys.hash(client, revision);
                killWhileItSwitches(server, client, admin, keys, other(active, random), switchMillis, random);
            }
        }
        System.out.printf("%s of %s switches had come to their end%n", changed, kill);
        try (Server server = Server.of(Server.Kind.QUOIN, data)
                        .alwaysEmbedded()
                        .at(Release.INSTALLED)
                        .start();
                Client client = new Client(server)) {
            assertThat(Keys.hash(client, revision)).isEqualTo(hash);
            keys.check(client);
            assertThat(server.stop()).isZero();
        }
    }

    /** Under the same load as the switches that follow. */
    private static long millisToSwitch(Client client, Admin admin, Keys keys, Random random) throws Exception {
        try (PacedLoad load = load(client, keys, random)) {
            OperationEvent end = admin.beginSwitch("mvstore").last();
            assertThat(end.getOutcome())
                    .as("%s, after %s puts", end, load.puts())
                    .isEqualTo(OperationEvent.Outcome.DONE);
            return end.getElapsedMillis();
        }
    }

    private static PacedLoad load(Client client, Keys keys, Random random) {
        return new PacedLoad(client, keys, PER_SECOND, 0, random.nextLong());
    }

    private static String other(String active, Random random) {
        List<String> others =
                BACKENDS.stream().filter(name -> !name.equals(active)).toList();
        return others.get(random.nextInt(others.size()));
    }

    private static void killWhileItSwitches(
            Server server, Client client, Admin admin, Keys keys, String to, long switchMillis, Random random)
            throws Exception {
        try (PacedLoad load = load(client, keys, random)) {
            admin.beginSwitch(to);
            // Some of them after its end, too: the one that was timed took longer than most.
            long millis = random.nextInt((int) Math.max(20, switchMillis));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
            server.kill();
            System.out.printf("killed %s ms into a switch to %s, after %s puts%n", millis, to, load.puts());
        } catch (StatusRuntimeException e) {
            throw new AssertionError("the switch did not begin", e);
        }
    }

    /** What the marker names, and nothing else. */
    private static void assertOneStore(Path data, Admin admin, String context) throws IOException {
        Path backend = data.resolve("member/snap/backend");
        String marker = Files.readString(backend.resolve("active"));
        String named = marker.lines()
                .filter(line -> line.startsWith("directory "))
                .map(line -> line.substring("directory ".length()))
                .collect(Collectors.joining());
        try (Stream<Path> entries = Files.list(backend)) {
            TreeSet<String> names =
                    entries.map(path -> path.getFileName().toString()).collect(Collectors.toCollection(TreeSet::new));
            names.remove("active");
            names.remove("reserve");
            names.remove(named + ".synced");
            assertThat(names)
                    .as(context)
                    .isEqualTo(named.startsWith("memory-") ? new TreeSet<>() : new TreeSet<>(List.of(named)));
        }
        assertThat(admin.active()).as(context).containsExactly(named.substring(0, named.lastIndexOf('-')));
    }
}
