package dev.quoin.server;

import static dev.quoin.server.LoggedEntries.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.auth.BucketAuthStores;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.mvcc.SmallStores;
import dev.quoin.raft.RaftCores;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.OfflineApplier;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.RequestApplier;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.StartupReplay;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.fixture.FakePeers;
import dev.quoin.server.fixture.KeyValueState;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.RevisionRaise;
import dev.quoin.v2store.ReplicatedTrees;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A store that is compacted at revision 2 gets the proposals of two members, and writes between and after them. */
class RevisionRaiseTest {
    private static final long RAISED = 640_000_000_000L;

    private final ManualClock clock = new ManualClock();
    private final RaftCores rafts = new RaftCores();
    private final LoggedEntries log = new LoggedEntries(rafts);
    private final List<Entry> entries = List.of(
            log.entry(RevisionRaise.entry(2, RAISED)),
            log.entry(put("between")),
            log.entry(RevisionRaise.entry(2, RAISED + 1_000)),
            log.entry(put("after")));
    private final V2Store tree = new ReplicatedTrees(clock).create();
    private final Membership membership = new Membership(() -> tree);
    private KeyValueState state;

    RevisionRaiseTest() throws Exception {
        state = new KeyValueState(clock);
        state.put("restored", "v");
        state.compact(2);
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void onlyTheFirstProposalRaisesAndLaterEntriesOfItsBatchFollowIt() throws Exception {
        applier().apply(entries);
        assertIsRaisedOnce();
    }

    @Test
    void aReplayChangesNothing() throws Exception {
        applier().apply(entries.subList(0, 2));
        state = state.reopened(clock);
        applier().apply(entries);
        assertIsRaisedOnce();
    }

    @Test
    void aClusterThatHasServedKeepsItsHistory() throws Exception {
        applier().apply(entries.subList(1, 4));
        assertThat(state.keyValues.revision()).isEqualTo(4);
        assertThat(state.keyValues.compactRevision()).isEqualTo(2);
    }

    @Test
    void theLogIsCutAfterEachProposalAlsoInAReplay() throws Exception {
        for (Entry entry : List.of(entries.get(0), entries.get(2), entries.get(0))) {
            applier().apply(List.of(entry));
            assertThat(membership.versions().takeSnapshotRequest()).isTrue();
        }
    }

    @Test
    void theToolsApplyItAsAMemberDoes() throws Exception {
        MapStore store = state.store;
        state.close();
        try (OfflineApplier offline = new OfflineApplier(
                store, SmallStores.on(clock), new BucketAuthStores(clock), new ReplicatedTrees(clock).create())) {
            for (Entry entry : entries) {
                StoreTxn txn = store.begin();
                offline.apply(txn, entry.index(), ByteString.copyFrom(entry.data()));
                txn.end();
                if (offline.mustReopen()) {
                    offline.reopen();
                }
            }
        }
        state = state.reopened(clock);
        assertIsRaisedOnce();
    }

    private void assertIsRaisedOnce() throws Exception {
        assertThat(state.keyValues.compactRevision()).isEqualTo(RAISED);
        assertThat(state.keyValues.revision()).isEqualTo(RAISED + 2);
        for (String key : List.of("restored", "between", "after")) {
            assertThat(state.get(key)).as(key).isEqualTo("v");
        }
    }

    private EntryApplier applier() throws IOException {
        Headers headers = new Headers(3, 1, () -> 2);
        ConfState alone = ConfState.of(List.of(1L), List.of());
        EntryApplier.State applied = new EntryApplier.State(
                () -> state.store,
                () -> tree,
                membership,
                ConsistentIndex.load(state.store, true),
                new AppliedIndex(0),
                new AppliedHashes(() -> state.keyValues),
                alone,
                new EntryApplier.PeerSide(1, new FakePeers(), 1),
                snapshot -> {},
                () -> state = state.reopened(clock));
        RequestApplier requests = new RequestApplier(
                () -> state.keyValues,
                new Alarms(() -> true),
                new Quota(-1, () -> true, () -> 0),
                headers,
                new TxnApplier(() -> state.keyValues, headers, () -> false));
        StartupReplay nobody = new StartupReplay();
        return new EntryApplier(
                applied, rafts, change -> alone, requests, nobody, nobody, new SlowRequests(clock, Meters.NONE, 100));
    }
}
