package dev.quoin.server.service.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.proposal.Guard;
import org.junit.jupiter.api.Test;

class FencedWatchesTest {
    private static final WatchListener DEAF = new WatchListener() {
        @Override
        public boolean offer(long watchId, WatchEvents events) {
            return true;
        }

        @Override
        public void compacted(long watchId, long compactRevision) {}
    };

    @Test
    void aStoppingMemberSaysSoInsteadOfDenyingPermission() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            Guard guard = new Guard(() -> false, CompatibilityLevel.V3_5);
            guard.stop();
            FutureReply<WatchCreateRequest> reply = new FutureReply<>();
            new Watches(state.keyValues::watch, guard).authorize(WatchCreateRequest.getDefaultInstance(), reply);
            assertThatThrownBy(reply::get).hasMessageContaining(EtcdError.STOPPED.text());
        }
    }

    @Test
    void refusesWatchesAsCorruptWhileFencedAndAsStoppedAfterwards() throws Exception {
        try (KeyValueState state = new KeyValueState(new ManualClock())) {
            Guard guard = new Guard(() -> false, CompatibilityLevel.V3_5);
            Watches watches = new Watches(state.keyValues::watch, guard);
            guard.fence();
            watches.stopped();
            assertThatThrownBy(() -> watches.open(DEAF, () -> {})).hasMessage(EtcdError.CORRUPT.text());
            guard.stop();
            assertThatThrownBy(() -> watches.open(DEAF, () -> {})).hasMessage(EtcdError.STOPPED.text());
        }
    }
}
