package dev.quoin.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.limits.StoredLimits.OfUser;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class UserLimitsTest {
    private static final Message READ = RangeRequest.getDefaultInstance();
    private static final Message NEW_WATCHER = WatchCreateRequest.getDefaultInstance();
    private static final Message RESUMED =
            WatchCreateRequest.newBuilder().setStartRevision(7).build();
    private static final long SECOND = 1_000_000_000;

    private long nanos;
    private final UserLimits limits = new UserLimits(new Refusals(Meters.NONE), () -> nanos);

    @Test
    void aUserGetsASecondsWorthAtOnceAndThenItsRate() throws Exception {
        limitAlice(2, 0);
        assertPasses("alice", READ, 0);
        assertPasses("alice", READ, 0);
        limitAlice(2, 7);

        assertThatThrownBy(() -> defers("alice", READ, 0))
                .hasMessage("etcdserver: limit exceeded: user \"alice\" is limited to 2 requests per second");
        assertPasses("bob", READ, 0);
        nanos += SECOND / 2;
        assertPasses("alice", READ, 0);
        assertExhausted(() -> defers("alice", READ, 0));
    }

    @Test
    void watchersAboveTheRateWaitAndLeaveTheUserItsOtherRequests() throws Exception {
        limitAlice(1, 0);
        assertPasses("alice", RESUMED, 1);

        assertThat(defers("alice", RESUMED, 2)).isTrue();
        assertThat(defers("alice", NEW_WATCHER, 2)).isTrue();
        assertPasses("alice", READ, 0);
        nanos += SECOND;
        assertPasses("alice", RESUMED, 2);
    }

    @Test
    void onlyANewWatcherIsCanceledBeyondTheLimit() throws Exception {
        limitAlice(0, 2);

        assertPasses("alice", NEW_WATCHER, 2);
        assertExhausted(() -> defers("alice", NEW_WATCHER, 3));
        assertPasses("alice", RESUMED, 4);
        assertThat(defers("alice", RESUMED, 5)).isTrue();
        assertThatThrownBy(() -> limits.defers(request("alice", RESUMED, 5), UserLimits.RESUMPTION_WAIT_MAX))
                .hasMessageEndingWith("2 watchers")
                .hasFieldOrPropertyWithValue("code", EtcdError.Code.UNAVAILABLE);
    }

    @Test
    void whatQueuedUpDuringAnOutageWaitsForItsTurn() throws Exception {
        limitAlice(1, 0);
        limits.beginRecovery();
        assertPasses("alice", READ, 0);
        assertThat(defers("alice", READ, 0)).isTrue();

        nanos += UserLimits.RECOVERY_NANOS;
        assertPasses("alice", READ, 0);
        assertExhausted(() -> defers("alice", READ, 0));
        assertThat(limits.defers(request("alice", READ, 0), Duration.ofMillis(20)))
                .isTrue();
    }

    @Test
    void aBacklogProlongsTheRecoveryButAFloodIsRefusedInTheEnd() throws Exception {
        limitAlice(1, 0);
        limits.beginRecovery();

        for (; nanos < UserLimits.RECOVERY_NANOS_MAX; nanos += SECOND) {
            assertPasses("alice", READ, 0);
            assertThat(defers("alice", READ, 0)).isTrue();
        }
        assertPasses("alice", READ, 0);
        assertExhausted(() -> defers("alice", READ, 0));
    }

    @Test
    void eachUserHasTheDefaultToItselfAndIsShownWhileItIsActive() throws Exception {
        limits.enforce(new StoredLimits(Map.of(), Map.of(), new OfUser(1, 0)));
        assertPasses("alice", READ, 0);
        assertPasses("bob", READ, 0);
        assertExhausted(() -> defers("alice", READ, 0));

        nanos += 5 * SECOND;
        assertThat(limits.rates()).isEqualTo(Map.of("alice", 0.2, "bob", 0.2));
        nanos += 60 * SECOND;
        limits.forgetUnused();
        assertThat(limits.rates()).isEmpty();
    }

    private void limitAlice(long requestsPerSecond, long watchers) {
        limits.enforce(new StoredLimits(Map.of(), Map.of("alice", new OfUser(requestsPerSecond, watchers)), null));
    }

    private static LimitsFilterTest.Request request(String user, Message message, int watchers) {
        return new LimitsFilterTest.Request(message, user, watchers, List.of());
    }

    private boolean defers(String user, Message message, int watchers) throws MemberException {
        return limits.defers(request(user, message, watchers), Duration.ZERO);
    }

    private void assertPasses(String user, Message message, int watchers) throws MemberException {
        assertThat(defers(user, message, watchers)).isFalse();
    }

    private static void assertExhausted(ThrowingCallable call) {
        assertThatThrownBy(call).hasFieldOrPropertyWithValue("code", EtcdError.Code.RESOURCE_EXHAUSTED);
    }
}
