package dev.quoin.itests.operations.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.operations.Members;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three members under load of every kind, while they are killed, restarted and updated.
 *
 * <p>The members are 4 ms apart, and have v3 and v2 authentication, a third party's request filter, limits, and a
 * candidate for a singleton. Clients write, read, watch, compact, and hold leases and locks over gRPC, the JSON gateway
 * and v2. Beside them run a client without credentials, and processes of the real {@code etcdctl watch}, {@code lease
 * keep-alive} and {@code lock}. Members are killed, also all at once, and restart with and without the class cache.
 * Bundles are updated, stopped and started, and engines are switched. After each fault, every client must make progress
 * again.
 *
 * <p>The test fails if:
 *
 * <ul>
 *   <li>a history is not linearizable, or a watcher misses, repeats or reorders an event, goes silent, or gets a final
 *       error
 *   <li>a progress notification passes an event, or the cancellation of a watcher from a compacted revision
 *   <li>a write is applied whose error said that it was not
 *   <li>a lease expires that was renewed in time, or has less time after a restart than its renewal promised
 *   <li>two clients hold one lock
 *   <li>a member shows an older revision, member list or auth state than it has shown before
 *   <li>a v2 request gets a server error, other than a lost proposal, or 503 while a bundle is stopped or refreshed
 *   <li>the client without credentials reads anything
 *   <li>a write is stored that the filter or a limit refuses, or a watcher of a user within its limits is canceled
 *   <li>the singleton has no leader, or two members have one fencing token
 *   <li>a process ends by itself, or a {@code quoin} command fails
 * </ul>
 *
 * <p>An {@code etcdctl} process is started again, and the test says so, where etcd would end it too: after a proposal
 * timed out (in an update, only with an election), after its member served without a leader, or after an outage that
 * was too long for its lease.
 */
@Tag("long")
final class TortureTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(4);

    @TempDir
    Path directory;

    private final Findings findings = new Findings();
    private final List<Node> nodes = new ArrayList<>();
    private final Map<Node, Session> sessions = new LinkedHashMap<>();

    static List<Plan> plans() {
        return Plan.all();
    }

    @ParameterizedTest
    @MethodSource("plans")
    void clientsSeeNothingWrongWhileMembersStartStopAndAreUpdated(Plan plan) throws IOException {
        SystemEtcd.assumeInstalled();
        Journal journal = new Journal(plan.seed());
        Path logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "torture").toAbsolutePath()), plan.seed() + "-");
        String[] options = options(plan).toArray(String[]::new);
        try (Cluster cluster = Members.startThree(
                        directory,
                        ROUND_TRIP,
                        member -> Plugins.install(
                                member.flags(options)
                                        .variables(
                                                Node.environment(!member.name().equals("m1"))),
                                directory));
                Connections connections = new Connections()) {
            for (Server member : cluster.members()) {
                Node node = new Node("m" + (nodes.size() + 1), member);
                nodes.add(node);
                sessions.put(node, connections.session(node, "root"));
            }
            try {
                run(plan, connections, journal, logs);
            } finally {
                for (Node node : nodes) {
                    node.saveLog(logs);
                }
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            String failure = findings.describe(e);
            // Surefire reports it only after the last seed.
            Journal.show("FAILED: " + failure);
            throw new AssertionError(failure + "\n" + journal.report(logs), e);
        }
        for (Node node : nodes) {
            Files.delete(logs.resolve(node + ".log"));
        }
        Files.delete(logs);
    }

    /** With a long batch interval, a crash leaves a store that is seconds older than what the member has served. */
    private List<String> options(Plan plan) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "--enable-v2",
                "--bcrypt-cost=4",
                "--strict-reconfig-check=false",
                "--backend-batch-interval=5s",
                "--snapshot-count=2000"));
        if (plan.jwt()) {
            Path key = Files.writeString(directory.resolve("jwt.key"), "a key for the tokens of this test alone");
            options.add("--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        }
        return options;
    }

    private void run(Plan plan, Connections connections, Journal journal, Path logs) throws IOException {
        Journal.show(plan.toString());
        requireClassArchive();
        Schedule schedule = new Schedule(
                plan.seed(),
                nodes.get(0).list("bundles", "bundles", "--all").stream()
                        .map(bundle -> bundle.get("name").getAsString())
                        .toList());
        Administrator administrator = new Administrator(connections, nodes.get(0));
        administrator.addUsers();
        Plugins.setLimits(administrator, nodes);
        try (Workload workload = new Workload(nodes, connections, administrator, findings);
                GoLock lock = new GoLock(administrator, findings)) {
            Injector injector = new Injector(nodes, workload, connections, directory, logs);
            Instant end = Instant.now().plus(plan.duration());
            workload.start(plan.seed());

            // The first fault follows at once, before the members have written the change to their stores.
            Fault crash = schedule.next();
            Node first = aim(crash);
            journal.begin(crash, first);
            administrator.enableAuth();
            injector.inject(crash, first);
            workload.startGoClients();

            workload.compactUpTo(workload.awaitProgress());

            while (journal.faults() < plan.faultsMin() || Instant.now().isBefore(end)) {
                Fault fault = schedule.next();
                Node node = aim(fault);
                // Before etcdctl logs in. With JWTs, a change between its login and its watch makes etcdctl 3.4 open a
                // second stream, and it panics when both are resumed. It does so with etcd too.
                if (fault.endsProcess()) {
                    workload.awaitVersion(administrator.advance());
                }
                lock.enqueue(node, Objects.requireNonNull(sessions.get(node)));
                journal.begin(fault, node);
                long term = term();
                long timeOuts = GoProcess.timeOuts();
                injector.inject(fault, node);
                long passed = workload.awaitProgress();
                lock.release();
                workload.compactUpTo(passed);
                if (fault.kind() == Fault.Kind.UPDATE && GoProcess.timeOuts() > timeOuts) {
                    assertThat(term())
                            .as("only an election excuses an etcdctl that ends in an update")
                            .isGreaterThan(term);
                }
            }
            workload.finish();
            Plugins.requireNothingForbidden(administrator);
            journal.showCoverage(schedule.bundles());
            assertThat(lock.handOvers()).as("hand-overs of etcdctl lock").isPositive();
            Journal.show("successes: " + workload.successes() + ", etcdctl lock=" + lock.handOvers());
        }
    }

    private long term() {
        return sessions.values().stream()
                .mapToLong(session -> Administrator.status(session).getRaftTerm())
                .max()
                .orElseThrow();
    }

    private void requireClassArchive() {
        if (!nodes.get(1).usesClassArchive()) {
            String advice = "the distribution has no class cache: run its bin/share-classes";
            assertThat(Plan.FULL).as(advice).isFalse();
            Journal.show(advice);
        }
    }

    /** Returns the member that the fault hits, and tells each member which election the fault explains. */
    private Node aim(Fault fault) {
        Map<Node, StatusResponse> statuses = new LinkedHashMap<>();
        sessions.forEach((node, session) -> statuses.put(node, Administrator.status(session)));
        Map.Entry<Node, StatusResponse> leader = statuses.entrySet().stream()
                .max(Comparator.comparing(each -> each.getValue().getLeader()
                        == each.getValue().getHeader().getMemberId()))
                .orElseThrow();
        Node target = fault.member() == Fault.LEADER ? leader.getKey() : nodes.get(fault.member());
        for (Node node : nodes) {
            boolean ownElection =
                    fault.kind() == Fault.Kind.KILL_ALL || (node.equals(target) && node.equals(leader.getKey()));
            node.expectTerm(leader.getValue().getRaftTerm() + (ownElection ? 1 : 0));
        }
        return target;
    }
}
