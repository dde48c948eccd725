package dev.quoin.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.api.status.StatusSource;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.server.fixture.ManualExecutors;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberInquiry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatusMonitorTest {
    private static final Duration POLL = Duration.ofMillis(StatusMonitor.POLL_MILLIS);
    private static final PeerResponse NOT_FOUND = new PeerResponse(404, Map.of(), new byte[0]);

    private final ManualExecutors executors = new ManualExecutors(new ManualClock());
    private final List<ClusterMember> members = new ArrayList<>(List.of(member(1)));
    private final List<FilterState> filters = new ArrayList<>();
    private final Map<String, Function<String, CompletableFuture<PeerResponse>>> peers = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private String gate = "";
    private boolean serving = true;
    private final LocalMember self = new LocalMember(
            1,
            9,
            () -> members,
            new MemberInquiry(this::send, 9, POLL),
            () -> "xodus",
            () -> filters,
            () -> gate,
            Map::of);
    private final StatusMonitor monitor =
            new StatusMonitor(() -> serving ? Optional.of(self) : Optional.empty(), executors, Meters.NONE);

    @BeforeEach
    void start() {
        monitor.start();
    }

    @Test
    void aMissingFilterIsReportedUntilRequestsMeetIt() {
        add(2, path -> withFilter(2, "active"));
        executors.pass(Duration.ofMillis(StatusMonitor.TICK_MILLIS));
        assertThat(monitor.problems())
                .singleElement()
                .asString()
                .startsWith("lacks the request filter example (guard) that runs on m2");

        filters.add(new FilterState("example", "", true, FilterState.Condition.MISSING, "", 0, 0, 0));
        assertThat(monitor.problems()).isEmpty();
    }

    @Test
    void aPeerUrlIsAProblemOnlyWhileItMissesSeveralQuestionsInARow() {
        add(2, path -> withFilter(2, "idle"));
        var answering = peers.get("m2");
        executors.pass(POLL);
        peers.put("m2", path -> CompletableFuture.failedFuture(new IOException("connection refused")));
        executors.pass(POLL.multipliedBy(UnreachablePeers.MISSES_UNTIL_PROBLEM - 1));
        assertThat(monitor.unreachablePeers()).isEmpty();

        executors.pass(POLL);
        assertThat(monitor.unreachablePeers()).map(Problem::code).containsExactly(Code.PEER_UNREACHABLE);

        executors.pass(Duration.ofMinutes(2));
        peers.put("m2", answering);
        executors.pass(POLL);
        assertThat(monitor.unreachablePeers()).isEmpty();
    }

    @Test
    void aProblemWithoutAKnownCodeKeepsItsText() {
        String start = "{'id':'2','sections':{},'notes':[],'problems':['a','b']";
        for (String end : List.of("}", ",'codes':['of_a_later_release']}")) {
            assertThat(Report.parse((start + end).replace('\'', '"').getBytes(UTF_8), 2)
                            .orElseThrow()
                            .problems())
                    .containsExactly(Code.OTHER.with("a"), Code.OTHER.with("b"));
        }
    }

    @Test
    void aQuietClusterIsAskedRarelyUntilAReportChanges() {
        add(2, path -> withFilter(2, "idle"));
        executors.pass(Duration.ofMinutes(2));
        assertThat(questionsIn(Duration.ofMinutes(5))).isEqualTo(10);

        peers.put("m2", path -> CompletableFuture.completedFuture(withFilter(2, "missing")));
        executors.pass(Duration.ofSeconds(30));
        assertThat(questionsIn(Duration.ofSeconds(30))).isEqualTo(6);
    }

    @Test
    void aNewMemberAndAProblemAreNotLeftWaitingInAQuietCluster() {
        add(2, path -> withFilter(2, "idle"));
        executors.pass(Duration.ofMinutes(2));
        add(3, path -> withFilter(3, "active"));
        executors.pass(POLL);
        assertThat(monitor.problems()).hasSize(1);

        executors.pass(Duration.ofMinutes(2));
        assertThat(questionsIn(Duration.ofSeconds(30))).isEqualTo(2 * 6);
    }

    @Test
    void aMemberThatHasCaughtUpAgainAsksAtOnceInAQuietCluster() {
        add(2, path -> withFilter(2, "idle"));
        executors.pass(Duration.ofMinutes(2));
        serving = false;
        executors.pass(POLL);
        serving = true;
        assertThat(questionsIn(Duration.ofMillis(StatusMonitor.TICK_MILLIS))).isEqualTo(1);
        assertThat(questionsIn(Duration.ofSeconds(30))).isEqualTo(6);
    }

    private int questionsIn(Duration time) {
        asked.clear();
        executors.pass(time);
        return asked.size();
    }

    @Test
    void anIdleFilterIsADifferenceButNoProblem() {
        add(2, path -> withFilter(2, "idle"));
        assertThat(compared()).contains("'values':['','idle'],'differs':true");
        assertThat(monitor.problems()).isEmpty();
    }

    @Test
    void aMemberThatWaitsForItsDeploymentIsNoProblemOfTheOthers() {
        // This is what release 1.2.0 reports.
        Report waiting = Report.of(Map.of(Report.FILTERS, Map.of("dev.quoin.deploy", "missing")));
        add(2, path -> ok(waiting.json(2)));
        assertThat(compared()).contains("'values':['','missing'],'differs':true");
        assertThat(monitor.problems()).isEmpty();
    }

    @Test
    void aMemberThatWaitsForItsDeploymentIsNotSaidToServeWithoutAFilter() {
        gate = "a jar is missing";
        add(2, path -> withFilter(2, "active"));
        executors.pass(POLL);
        assertThat(monitor.problems()).isEmpty();
        assertThat(compared()).contains("'section':'gate','name':'deployment','values':['waiting',null]");

        gate = "";
        assertThat(monitor.problems()).singleElement().asString().startsWith("lacks the request filter");
    }

    @Test
    void membersDifferWithoutAProblemOnlyWhileARolloutIsInProgress() {
        Map<String, String> deployment = new HashMap<>(Map.of("serial", "1", "rollout", "in progress"));
        addDeployment(deployment);
        add(2, path -> withFilter(2, "active"));
        executors.pass(POLL);
        assertThat(monitor.problems()).isEmpty();
        assertThat(compared()).doesNotContain("lacks");

        deployment.remove("rollout");
        executors.pass(POLL);
        assertThat(monitor.problems()).singleElement().asString().startsWith("lacks the request filter");
    }

    @Test
    void aReportFromBeforeADeploymentIsNotComparedWithWhatFollowed() {
        Map<String, String> deployment = new HashMap<>(Map.of("serial", "1"));
        addDeployment(deployment);
        filters.add(new FilterState("example", "guard", false, FilterState.Condition.ACTIVE, "", 0, 0, 0));
        add(2, path -> withFilter(2, "active"));
        executors.pass(POLL);

        filters.clear();
        deployment.put("serial", "2");
        peers.put("m2", path -> new CompletableFuture<>());
        executors.pass(POLL);
        assertThat(monitor.problems()).isEmpty();
    }

    private void addDeployment(Map<String, String> section) {
        monitor.add(new StatusSource() {
            @Override
            public Map<String, Map<String, String>> sections() {
                return Map.of("deployment", section);
            }
        });
    }

    @Test
    void theWarningOutlastsAnOutageButNotTheRemovalOfTheOtherMember() {
        add(2, path -> withFilter(2, "active"));
        executors.pass(POLL);
        peers.put("m2", path -> CompletableFuture.failedFuture(new IOException("refused")));
        executors.pass(POLL);
        assertThat(compared()).contains("gives no status at m2", "'values':['xodus',null],'differs':false");
        assertThat(monitor.problems()).hasSize(1);

        members.remove(member(2));
        assertThat(monitor.problems()).isEmpty();
    }

    @Test
    void aHangingMemberHidesNoOtherAndRequestsToItDoNotPileUp() {
        members.add(member(2));
        peers.put("m2", path -> new CompletableFuture<>());
        add(3, path -> withFilter(3, "active"));
        executors.pass(POLL.multipliedBy(10));
        for (int i = 0; i < 10_000; i++) {
            assertThat(monitor.compare(self)).isNotDone();
        }

        assertThat(monitor.problems()).hasSize(1);
        assertThat(asked).filteredOn("m2"::equals).hasSize(2);
    }

    @Test
    void etcdLacksEveryFilter() {
        filters.add(new FilterState("example", "guard", false, FilterState.Condition.ACTIVE, "", 0, 0, 0));
        add(2, path -> path.equals("/version") ? ok("{\"etcdserver\":\"3.4.23\"}") : NOT_FOUND);

        assertThat(compared())
                .contains("'etcd 3.4.23']", "['xodus','bbolt']", "['active','']")
                .contains("'name':'m2','error':'','problems':['lacks");
    }

    @Test
    void aSourceThatThrowsOrHangsIsAProblemAndTheRestIsStillShown() {
        monitor.add(new StatusSource() {
            @Override
            public List<String> notes() {
                throw new NoClassDefFoundError("secret");
            }
        });
        monitor.add(new StatusSource() {
            @Override
            public Map<String, Map<String, String>> sections() {
                return Map.of("own", Map.of("serial", "7"), "member", Map.of("engine", "other"));
            }
        });
        assertThat(compared())
                .contains("NoClassDefFoundError", "['7']", "['xodus']")
                .doesNotContain("secret");

        executors.busyPools();
        CompletableFuture<Report> late = monitor.report(self);
        executors.pass(Duration.ofMillis(SourceRunner.WAIT_MILLIS));
        assertThat(late.getNow(Report.EMPTY).section("own")).containsKey("serial");
        executors.pass(Duration.ofMillis(SourceRunner.HUNG_MILLIS));
        assertThat(compared()).contains("does not return");
        executors.freePools();
        assertThat(compared()).doesNotContain("does not return");
    }

    @Test
    void aReportIsCutToItsLimits() {
        Map<String, String> many = new HashMap<>();
        for (int i = 0; i <= Report.ENTRIES_MAX; i++) {
            many.put("n" + i, "x".repeat(Report.CHARS_MAX + 1));
        }
        assertThat(Report.of(Map.of("own", many)).section("own").values())
                .hasSize(Report.ENTRIES_MAX)
                .containsOnly("x".repeat(Report.CHARS_MAX));
    }

    @Seeded
    void aDamagedReportIsReadOrIgnored(long seed) {
        Report report = self.report().with(Report.ofProblem(Code.CERTIFICATE.with("é")));
        byte[] valid = report.json(1).getBytes(UTF_8);
        assertThat(Report.parse(valid, 1)).contains(report);
        assertThat(Report.parse(valid, 2)).isEmpty();
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            Fuzz.accepts(Fuzz.mutate(random, valid), IOException.class, input -> Report.parse(input, 1));
        }
    }

    private String compared() {
        return monitor.compare(self).join().json().toString().replace('"', '\'');
    }

    private CompletableFuture<PeerResponse> send(PeerRequest request) {
        asked.add(request.peerUrl());
        return peers.get(request.peerUrl()).apply(request.path());
    }

    private void add(long id, Function<String, PeerResponse> pages) {
        members.add(member(id));
        peers.put("m" + id, pages.andThen(CompletableFuture::completedFuture));
    }

    private static ClusterMember member(long id) {
        return new ClusterMember(id, List.of("m" + id), false, "m" + id, List.of());
    }

    private static PeerResponse withFilter(long id, String state) {
        return ok(Report.of(Map.of(Report.FILTERS, Map.of("example (guard)", state)))
                .json(id));
    }

    private static PeerResponse ok(String body) {
        return new PeerResponse(200, Map.of(), body.getBytes(UTF_8));
    }
}
