package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.hardship.Served.Request;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Links;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Three members that the tests of a class share, with the troubles and the clients of the present test. */
final class TroubledCluster implements Closeable {

    static final int MEMBERS = 3;

    private static final Kind KIND = System.getProperty("oracle") == null ? Kind.QUOIN : Kind.ETCD;

    /** Requests count from this long after a trouble began: by then a member has noticed it, and may have raised an alarm. */
    private static final long SETTLE_MILLIS = 3_000;

    private final Cluster cluster;
    private final Map<Server, Volume> volumes = new HashMap<>();
    private final Deque<Closeable> troubles = new ArrayDeque<>();
    private @Nullable Traffic traffic;
    private int tests;

    /** The members do not run yet. */
    TroubledCluster(Path directory, String... flags) throws IOException {
        cluster = Cluster.linked(
                directory,
                Collections.nCopies(MEMBERS, KIND),
                member -> member.at(Release.INSTALLED)
                        .variable("QUOIN_HEAP", "256m")
                        .flags(flags));
    }

    void mountVolumes() throws IOException {
        for (Server member : members()) {
            Volume volume = Volume.mount(member.data());
            volumes.put(member, volume);
            member.command(
                    volume.command(KIND == Kind.QUOIN ? Distribution.program("etcd") : Release.INSTALLED.server()));
        }
    }

    /** Starts the members that do not run, and new clients, and waits until these are served. */
    void beginTest() throws IOException {
        for (Server member : members()) {
            if (!member.isAlive()) {
                member.launch();
            }
        }
        cluster.awaitServing();
        traffic = new Traffic(members(), "traffic/" + tests++ + "/");
        traffic.start();
        awaitServed(members(), EnumSet.allOf(Request.class));
    }

    /** Ends the troubles, requires that all members serve without a further step, and judges the clients' history. */
    void endTest() throws IOException, InterruptedException {
        try (Traffic ending = traffic()) {
            endTroubles();
            awaitServed(members(), EnumSet.allOf(Request.class));
            ending.judge();
        }
    }

    /** Requires that these members serve every kind of request during the troubles that have begun. */
    void requireServing(List<Server> serving) throws IOException {
        requireServing(serving, EnumSet.allOf(Request.class));
    }

    void requireServing(List<Server> serving, Set<Request> requests) throws IOException {
        Await.millis(SETTLE_MILLIS);
        awaitServed(serving, requests);
    }

    private void awaitServed(List<Server> serving, Set<Request> requests) {
        long begun = System.nanoTime();
        Served served = traffic().served();
        Await.until(Await.LIMIT, () -> "answers to " + served.missing(serving, requests, begun), () -> {
            serving.forEach(
                    member -> assertThat(member.isAlive()).as(member::tail).isTrue());
            return served.missing(serving, requests, begun).isEmpty();
        });
    }

    private Traffic traffic() {
        return Objects.requireNonNull(traffic, "the test has not begun");
    }

    /** Kills a member and starts it again, as a supervisor does, and waits until it has ended or serves. */
    void restart(Server member) throws IOException {
        member.kill();
        member.launch();
        Await.until(
                member + " to end or to serve",
                () -> member.hasExited() || member.log().contains("ready to serve client requests"));
    }

    /** Ends the troubles and restarts a member, which is all that etcd needs after a trouble that has stopped it. */
    void repair(Server member) throws IOException {
        member.kill();
        endTroubles();
        member.launch();
    }

    /** By the metric, because a Status call can wait for a slow disk. */
    Server leader() {
        return Await.that("a leader")
                .until(
                        () -> members().stream()
                                .filter(member -> member.page("/metrics").contains("\netcd_server_is_leader 1"))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    Server follower() {
        return peersOf(leader()).getLast();
    }

    void moveLeaderTo(Server member) {
        cluster.moveLeaderTo(member);
    }

    List<Server> members() {
        return cluster.members();
    }

    List<Server> peersOf(Server member) {
        return members().stream().filter(peer -> !peer.equals(member)).toList();
    }

    Links links() {
        return cluster.links();
    }

    void requireEqualHashes() {
        assertThat(cluster.hash()).isNotEmpty();
    }

    Volume volume(Server member) {
        return Objects.requireNonNull(volumes.get(member), "the members have no volumes");
    }

    /** Notes how a trouble is ended. */
    void endWith(Closeable end) {
        troubles.push(end);
    }

    void endTroubles() throws IOException {
        while (!troubles.isEmpty()) {
            troubles.pop().close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            endTroubles();
        } finally {
            cluster.close();
            volumes.values().forEach(Volume::close);
        }
    }
}
