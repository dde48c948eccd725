package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A {@link Cluster} of three members of one subject, measured from outside. */
final class ClusterProcesses implements Closeable {

    static final int MEMBERS = 3;

    /** A JVM that has just started spends a third of a processor on a hundred requests a second. */
    private static final Duration CATCH_UP_POLL_INTERVAL = Duration.ofMillis(50);

    /** A member that is not ready leaves a call unanswered, and the next put waits for that call. */
    private static final Duration CATCH_UP_CALL_LIMIT = Duration.ofMillis(250);

    private final Subject subject;
    private final Path directory = Files.createTempDirectory("benchmark-");
    private final List<ServerProcess> members = new ArrayList<>();
    private final Cluster cluster;

    private ClusterProcesses(Subject subject, String cpus, List<String> tlsFlags, boolean linked) throws IOException {
        this.subject = subject;
        List<Server.Kind> kinds = Collections.nCopies(MEMBERS, subject.kind());
        Consumer<Server> setUp = server -> members.add(ServerProcess.member(subject, cpus, server, tlsFlags));
        this.cluster = linked
                ? Cluster.linked(directory, directory, kinds, setUp)
                : Cluster.of(directory, directory, kinds, setUp);
    }

    static ClusterProcesses start(Subject subject, String cpus, boolean tls) throws IOException {
        ClusterProcesses cluster = new ClusterProcesses(subject, cpus, Certificates.flags(tls), false);
        cluster.start();
        return cluster;
    }

    /** A cluster that does not run yet. Its members reach each other through the driver, which can slow a link down. */
    static ClusterProcesses linked(Subject subject, String cpus) throws IOException {
        ClusterProcesses linked = new ClusterProcesses(subject, cpus, List.of(), true);
        linked.cluster.links().forwardRefusals();
        return linked;
    }

    /** Starts the members, and brings them to the subject's age. */
    void start() throws IOException {
        for (ServerProcess member : members) {
            member.launch();
        }
        for (ServerProcess member : members) {
            member.awaitReady();
        }
        MixedLoad.age(members);
    }

    /** Adds a learner that does not run yet to a {@link #linked} cluster, behind links of this bandwidth. */
    ServerProcess announceLearner(long bytesPerSecond) throws IOException {
        Server added = cluster.announceLearner(subject.kind(), leader().server());
        for (ServerProcess member : members.subList(0, MEMBERS)) {
            cluster.links().bandwidth(member.server().name(), added.name(), Byte.SIZE * bytesPerSecond);
        }
        return members.get(MEMBERS);
    }

    void startAnnounced(ServerProcess added) throws IOException {
        cluster.startAnnounced(added.server());
    }

    void remove(ServerProcess added) throws IOException {
        cluster.remove(added.server(), leader().server());
        cluster.forget(added.server());
        members.remove(added);
        added.close();
    }

    List<ServerProcess> members() {
        return List.copyOf(members);
    }

    /** The member that leads, by its metrics port, which needs no TLS. */
    ServerProcess leader() {
        return Await.that("a leader of " + subject.kind())
                .until(() -> members.stream().filter(ServerProcess::leads).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    /** Makes a member of a cluster without TLS the leader, once it serves. */
    void moveLeaderTo(ServerProcess member) {
        cluster.awaitServing(member.server());
        cluster.moveLeaderTo(member.server());
    }

    /** A member that does not lead. */
    ServerProcess follower() {
        ServerProcess leader = leader();
        return members.stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Adds an empty member, waits until it has applied what the others have, and removes it again.
     *
     * @return seconds from the start of its process
     */
    double addAndCatchUp() throws IOException {
        ServerProcess leader = leader();
        Server added = cluster.newMember(subject.kind());
        try (Connections toLeader = new Connections(leader, 1);
                Connections toAdded = new Connections(members.get(MEMBERS), 1)) {
            ClusterGrpc.ClusterBlockingStub membership =
                    ClusterGrpc.newBlockingStub(toLeader.channels().get(0));
            MemberAddRequest request =
                    MemberAddRequest.newBuilder().addPeerURLs(added.peerUrl()).build();
            // Both changes are refused until the members have been connected for five seconds.
            long id = Await.answer("member add", () -> membership.memberAdd(request))
                    .getMember()
                    .getID();
            long revision = revision(toLeader, ServerProcess.STEP_LIMIT);
            long begun = System.nanoTime();
            cluster.startAnnounced(added);
            Await.that(added + " to catch up")
                    .pollInterval(CATCH_UP_POLL_INTERVAL)
                    .failFast(added::hasExited)
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> {
                        // A new member of etcd 3.7 can stay unready after its snapshot until another entry is applied.
                        StartRows.put(toLeader, "catching-up");
                        return revision(toAdded, CATCH_UP_CALL_LIMIT) >= revision;
                    });
            double seconds = (System.nanoTime() - begun) / 1e9;
            Await.answer(
                    "member remove",
                    () -> membership.memberRemove(
                            MemberRemoveRequest.newBuilder().setID(id).build()));
            cluster.forget(added);
            members.remove(MEMBERS).close();
            return seconds;
        }
    }

    private static long revision(Connections to, Duration limit) {
        ManagedChannel channel = to.channels().get(0);
        channel.resetConnectBackoff();
        return MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance())
                .getHeader()
                .getRevision();
    }

    /** Runs a load on its members; what they printed last is told where a request fails. */
    double run(Load load, long requests) throws IOException, InterruptedException {
        try {
            return load.run(requests);
        } catch (IllegalStateException e) {
            StringBuilder said = new StringBuilder(subject.kind() + ": " + e.getMessage());
            for (ServerProcess member : members) {
                said.append('\n').append(member.lastLines());
            }
            throw new IOException(said.toString(), e);
        }
    }

    /** Processor time of all members so far. */
    double cpuSeconds() throws IOException {
        return sum(ServerProcess::cpuSeconds);
    }

    /** A figure of one process. */
    @FunctionalInterface
    interface Gauge {
        double of(ServerProcess member) throws IOException;
    }

    double sum(Gauge gauge) throws IOException {
        double sum = 0;
        for (ServerProcess member : members) {
            sum += gauge.of(member);
        }
        return sum;
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        Program.output("rm", "-rf", directory);
    }
}
