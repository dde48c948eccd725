package dev.quoin.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.FilterState;
import dev.quoin.api.server.FilterState.Condition;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.Problem.Code;
import dev.quoin.itests.support.fake.FakeResponder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The lines of {@code /livez} and {@code /readyz}. */
class ProbeHandlerTest {

    private final FakeHealth member = new FakeHealth();
    private Optional<Health> present = Optional.of(member);
    private Optional<Problem> step = Optional.empty();
    private String absence = "";
    private List<String> settings = List.of();
    private String gate = "";
    private List<FilterState> filters = List.of();
    private final ProbeHandler page = new ProbeHandler(
            () -> present, () -> step, () -> absence, () -> settings, () -> filters, () -> gate, Meters.NONE);

    @Test
    void aMemberThatWaitsForItsDeploymentIsNotReady() {
        gate = "a jar is missing";
        assertThat(ask("/readyz")).startsWith("503 ").contains("[-]request_filters failed: a jar is missing\n");
    }

    @Test
    void aMemberThatLooksAfterItsMembershipIsReadyOnlyWhileItsVoteCounts() {
        member.membership = Optional.of("it has moved");
        assertThat(ask("/readyz")).startsWith("503 ").contains("[-]membership failed: it has moved\n");
        assertThat(page.readiness()).isCompletedWithValue(List.of(Code.MEMBERSHIP.with("it has moved")));
        assertThat(ask("/livez")).isEqualTo("200 ok\n");

        member.membership = Optional.of("");
        assertThat(page.readiness()).isCompletedWithValue(List.of());
    }

    @Test
    void theCodeOfAStepDecidesWhetherAMemberWithoutDataIsLive() {
        present = Optional.empty();
        step = Optional.of(Code.SEARCHING.with("any words"));
        assertThat(ask("/livez")).isEqualTo("200 ok\n");
        assertThat(page.readiness())
                .isCompletedWithValue(List.of(Code.SEARCHING.with("the member is starting: any words")));
        step = Optional.of(Code.STARTING.with("looking for its cluster"));
        assertThat(ask("/livez")).startsWith("503 ");
    }

    @Test
    void aStoreThatIsNotCompactedShowsOnlyInTheVerboseAnswer() {
        member.growth = "half full";
        assertThat(ask("/readyz")).isEqualTo("200 ok\n");
        assertThat(ask("/readyz?verbose")).startsWith("200 ").contains("[!]compaction warning: half full\n");
    }

    @Test
    void aBareQuorumShowsOnlyInTheVerboseAnswerAndFailsNothing() {
        member.quorum = "2 of 3";
        assertThat(ask("/readyz")).isEqualTo("200 ok\n");
        assertThat(ask("/livez?verbose")).startsWith("200 ").doesNotContain("quorum");
        assertThat(page.readiness()).isCompletedWithValue(List.of());
        assertThat(ask("/readyz?verbose")).startsWith("200 ").endsWith("[!]quorum warning: 2 of 3\nok\n");
    }

    @Test
    void namesABadSettingWithoutFailing() {
        settings = List.of("dev.quoin.member: nmae: unknown key");
        assertThat(ask("/readyz"))
                .startsWith("200 ")
                .endsWith("[!]settings warning: dev.quoin.member: nmae: unknown key\nok\n");
        assertThat(ask("/livez")).isEqualTo("200 ok\n");

        present = Optional.empty();
        assertThat(ask("/readyz")).startsWith("503 ").contains("nmae: unknown key");
    }

    @Test
    void aFilterFailsItOnlyIfItIsMissingOrRefusesEverything() {
        for (Condition condition : List.of(Condition.UPDATING, Condition.DEGRADED)) {
            filters = List.of(new FilterState("b", "f", false, condition, "trouble", 0, 0, 0));
            assertThat(ask("/readyz")).startsWith("200 ").contains("[!]request_filters warning: trouble\n");
        }
        for (Condition condition : List.of(Condition.MISSING, Condition.HUNG)) {
            filters = List.of(new FilterState("b", "f", false, condition, "trouble", 0, 0, 0));
            assertThat(ask("/readyz")).startsWith("503 ").contains("[-]request_filters failed: trouble\n");
            assertThat(ask("/health?exclude=NOSPACE&readyz")).isEqualTo(ask("/readyz"));
            assertThat(ask("/health?exclude=NOSPACE"))
                    .as("left to HealthHandler")
                    .isEmpty();
            assertThat(ask("/readyz?exclude=request_filters")).isEqualTo("200 ok\n");
            assertThat(ask("/livez")).isEqualTo("200 ok\n");
        }
    }

    @Test
    void aMemberThatIsWellSaysNoMoreThanThatUnlessAskedFor() {
        assertThat(ask("/readyz")).isEqualTo("200 ok\n");
        assertThat(ask("/livez")).isEqualTo("200 ok\n");
        assertThat(ask("/livez?verbose")).isEqualTo("200 [+]serializable_read ok\nok\n");
        assertThat(ask("/readyz?verbose")).isEqualTo("""
                        200 [+]bundles ok
                        [+]request_filters ok
                        [+]data_corruption ok
                        [+]log_disk ok
                        [+]replica_hash ok
                        [+]stored_records ok
                        [+]background_tasks ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        ok
                        """);
        member.level35 = true;
        assertThat(ask("/readyz?verbose")).endsWith("[+]linearizable_read ok\n[+]non_learner ok\nok\n");
    }

    @Test
    void everyFailureHasALineOfItsOwn() {
        absence = "dev.quoin.v3 is not running";
        member.level35 = true;
        member.corrupt = true;
        member.fence = "the majority has other data; ask for help";
        member.damage = "a record is not as it was";
        member.learner = true;
        member.missing = "entries up to 9 are missing";
        member.refusal = new MemberException(EtcdError.TIMEOUT);
        assertThat(ask("/readyz")).isEqualTo("""
                        503 [-]bundles failed: dev.quoin.v3 is not running
                        [+]request_filters ok
                        [-]data_corruption failed: alarm CORRUPT activated
                        [-]log_disk failed: entries up to 9 are missing
                        [-]replica_hash failed: fenced: the majority has other data; ask for help
                        [-]stored_records failed: a record is not as it was
                        [+]background_tasks ok
                        [+]serializable_read ok
                        [-]linearizable_read failed: etcdserver: request timed out
                        [-]non_learner failed: not supported for learner
                        """);
        assertThat(ask("/livez")).as("a restart would not help").isEqualTo("200 ok\n");
    }

    @Test
    void aLogThatLacksAcknowledgedEntriesIsNotReady() {
        member.missing = "entries up to 9 are missing";
        assertThat(ask("/readyz/log_disk")).isEqualTo("503 [-]log_disk failed: entries up to 9 are missing\n");
    }

    @Test
    void oneCheckIsAskedByItsPathAndOthersAreLeftOut() {
        member.missing = "entries are missing";
        assertThat(ask("/readyz/data_corruption")).isEqualTo("200 ok\n");
        assertThat(ask("/readyz/log_disk")).isEqualTo("503 [-]log_disk failed: entries are missing\n");
        assertThat(ask("/readyz?exclude=log_disk")).isEqualTo("200 ok\n");
        assertThat(ask("/readyz?exclude=log_disk&exclude=linearizable_read&verbose"))
                .isEqualTo(
                        "200 [+]bundles ok\n[+]request_filters ok\n[+]data_corruption ok\n[+]replica_hash ok\n[+]stored_records ok\n[+]background_tasks ok\n[+]serializable_read ok\nok\n");
        assertThat(ask("/readyz/non_learner")).isEqualTo("404 404 page not found\n");
        assertThat(ask("/livez/log_disk")).isEqualTo("404 404 page not found\n");
    }

    @Test
    void aSlowDiskAndDamageThatIsNotFencedAreWarnings() {
        member.stalled = true;
        member.damage = "a record is not as it was";
        assertThat(ask("/readyz")).startsWith("200 ").endsWith("""
                        [+]linearizable_read ok
                        [!]log_disk warning: the disk of the log has stalled
                        [!]stored_records warning: a record is not as it was
                        ok
                        """);
        assertThat(member.reads).isOne();
    }

    @Test
    void aMemberThatIsBehindSaysWhyItsSnapshotFailed() {
        member.refusal = new MemberException(EtcdError.TIMEOUT);
        member.snapshot = "No space left on device";
        assertThat(ask("/readyz"))
                .startsWith("503 ")
                .endsWith("[!]linearizable_read warning: No space left on device\n");
    }

    @Test
    void readsNothingWhereNoReadIsAskedFor() {
        ask("/livez");
        ask("/readyz/log_disk");
        ask("/readyz?exclude=linearizable_read");
        assertThat(member.reads).isZero();
    }

    @Test
    void aDifferenceBetweenMembersIsAWarningThatFailsNobody() {
        member.difference = "member 2 has other data at index 7";
        assertThat(ask("/readyz"))
                .startsWith("200 [+]bundles ok\n[+]request_filters ok\n[+]data_corruption ok\n")
                .endsWith("""
                        [+]linearizable_read ok
                        [!]replica_hash warning: member 2 has other data at index 7
                        ok
                        """);
        assertThat(ask("/readyz/log_disk")).isEqualTo("200 ok\n");
    }

    @Test
    void aMemberThatIsAwayFailsItsReads() {
        present = Optional.empty();
        assertThat(ask("/livez")).isEqualTo("503 [-]serializable_read failed: etcdserver: server stopped\n");
        absence = "dev.quoin.wal is not running";
        assertThat(ask("/livez"))
                .isEqualTo(
                        "503 [-]serializable_read failed: etcdserver: server stopped: dev.quoin.wal is not running\n");
        absence = "";
        assertThat(ask("/readyz")).isEqualTo("""
                        503 [+]bundles ok
                        [+]request_filters ok
                        [+]data_corruption ok
                        [+]log_disk ok
                        [+]replica_hash ok
                        [+]stored_records ok
                        [+]background_tasks ok
                        [-]serializable_read failed: etcdserver: server stopped
                        [-]linearizable_read failed: etcdserver: server stopped
                        """);
    }

    @Test
    void aStartingMemberIsLiveAndSaysWhatItWaitsFor() {
        step = Optional.of(Code.NO_LEADER.with("waiting for a leader"));
        assertThat(ask("/livez")).isEqualTo("200 ok\n");
        assertThat(ask("/readyz?exclude=linearizable_read"))
                .startsWith("503 ")
                .endsWith("[-]serializable_read failed: the member is starting: waiting for a leader\n");
        assertThat(ask("/readyz"))
                .contains("[-]linearizable_read failed: the member is starting: waiting for a leader");
        assertThat(member.reads).isZero();
    }

    @Test
    void aTaskThatKeepsFailingFailsReadinessButNotLiveness() {
        member.tasks = "lease expiry";
        assertThat(ask("/readyz")).startsWith("503 ").contains("[-]background_tasks failed: lease expiry");
        assertThat(ask("/livez")).isEqualTo("200 ok\n");
    }

    /** Status and body. */
    private String ask(String target) {
        String[] parts = target.split("\\?", 2);
        Map<String, List<String>> query = Arrays.stream(parts.length < 2 ? new String[0] : parts[1].split("&", -1))
                .map(parameter -> (parameter + "=").split("=", -1))
                .collect(Collectors.groupingBy(
                        parameter -> parameter[0],
                        LinkedHashMap::new,
                        Collectors.mapping(parameter -> parameter[1], Collectors.toList())));
        StringBuilder answer = new StringBuilder();
        HttpRequest request =
                new HttpRequest("GET", parts[0], query, Map.of(), new byte[0], "client", "127.0.0.1:1", "");
        if (!ProbeHandler.handles(request)) {
            return "";
        }
        page.handle(request, new FakeResponder() {
            @Override
            public void respond(int status, Map<String, String> headers, byte[] body) {
                answer.append(status).append(' ').append(new String(body, StandardCharsets.UTF_8));
            }

            @Override
            public HttpBody stream(int status, Map<String, String> headers) {
                throw new UnsupportedOperationException();
            }
        });
        return answer.toString();
    }

    /** Health as a test tells it. */
    private static final class FakeHealth implements Health {
        Optional<String> membership = Optional.empty();
        String growth = "";
        String quorum = "";
        private boolean level35;
        private boolean corrupt;
        private boolean stalled;
        private String missing = "";
        private String fence = "";
        private String damage = "";
        private boolean learner;
        private String difference = "";
        private @Nullable MemberException refusal;
        private int reads;
        private String tasks = "";
        private String snapshot = "";

        @Override
        public String snapshotProblem() {
            return snapshot;
        }

        @Override
        public @Nullable String alarm(Collection<String> excluded) {
            return corrupt ? "CORRUPT" : null;
        }

        @Override
        public boolean hasLeader() {
            return true;
        }

        @Override
        public boolean learner() {
            return learner;
        }

        @Override
        public void read(Consumer<@Nullable MemberException> outcome) {
            reads++;
            outcome.accept(refusal);
        }

        @Override
        public boolean checksMembership() {
            return membership.isPresent();
        }

        @Override
        public Optional<Problem> membershipProblem() {
            return membership.filter(text -> !text.isEmpty()).map(Code.MEMBERSHIP::with);
        }

        @Override
        public String membershipWarning() {
            return "";
        }

        @Override
        public String quorumWarning() {
            return quorum;
        }

        @Override
        public boolean apart() {
            return false;
        }

        @Override
        public String growthWarning() {
            return growth;
        }

        @Override
        public boolean diskStalled() {
            return stalled;
        }

        @Override
        public String missingEntries() {
            return missing;
        }

        @Override
        public String difference() {
            return difference;
        }

        @Override
        public String fence() {
            return fence;
        }

        @Override
        public String damage() {
            return damage;
        }

        @Override
        public String failingTasks() {
            return tasks;
        }

        @Override
        public boolean givesReason() {
            return level35;
        }
    }
}
