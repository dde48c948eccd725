package dev.quoin.server.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.membershippb.ClusterMemberAttrSetRequest;
import dev.quoin.rpc.membershippb.DowngradeInfoSetRequest;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.RevisionRaise;
import dev.quoin.server.raft.Applier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries in groups: each group is one transaction of the store, with the consistent index in it, and its
 * waiting clients are answered when it has ended.
 *
 * <p>The v2 tree and the membership begin at the newest {@code .snap} and take every entry after it again; the store takes only
 * entries above its consistent index.
 */
public final class EntryApplier implements Applier {

    private static final Threshold GROUP_ENTRIES_MAX = Threshold.count("apply-group-entries", 64);
    private static final Threshold GROUP_BYTES_MAX = Threshold.bytes("apply-group-bytes", 1 << 20);
    private static final long NO_TERM = 0;

    private final Supplier<StateStore> store;
    private final Restorer restorer;
    private final Reopener reopener;
    private final Rafts rafts;
    private final ConsistentIndex consistentIndex;
    private final AppliedIndex appliedIndex;
    private final AppliedHashes hashes;
    private final Membership membership;
    private final RequestApplier requests;
    private final V2Applier v2;
    private final ConfChangeApplier confChanges;
    private final Proposed proposed;
    private final ApplyEvents events;
    private final SlowRequests slow;
    private final List<Runnable> answers = new ArrayList<>();
    private long begun = NO_TERM;

    /** Whether the last entry has raised the revision, which ends its group. */
    private boolean raised;

    /** Whether the tree's members have been copied to the database, which waits until both are at the same entry. */
    private boolean membersAligned;

    /** The applier's events, called on the apply thread. */
    public interface ApplyEvents {

        /**
         * The empty entry with which a leader begins its term was applied. Called before the applied index moves, so that a
         * request which waits for that index finds the lessor promoted.
         */
        void termBegan(long term);

        /** Entries up to an index are applied; {@code confState} is the configuration after them. */
        void applied(long index, long term, ConfState confState);

        /** This member was removed from the cluster. */
        void removed();

        /** A write is answered with NOSPACE because the quota is exhausted: {@code answer} runs once the alarm is raised. */
        void quotaExceeded(Runnable answer);
    }

    /** Replaces the applier's {@link State} with the content of a snapshot. */
    @FunctionalInterface
    public interface Restorer {

        /** Returns when store, tree, key-values, membership and alarms are those of the snapshot. The apply thread. */
        void restore(Snapshot snapshot) throws IOException;
    }

    /** Opens the key-values anew, because a {@link RevisionRaise} has changed their records. The new lessor is not promoted. */
    @FunctionalInterface
    public interface Reopener {
        void reopen() throws IOException;
    }

    /** What the applier works on. */
    public record State(
            Supplier<StateStore> store,
            Supplier<V2Store> tree,
            Membership membership,
            ConsistentIndex consistentIndex,
            AppliedIndex appliedIndex,
            AppliedHashes hashes,
            ConfState confState,
            PeerSide peers,
            Restorer restorer,
            Reopener reopener) {}

    /**
     * What membership changes need beside the state.
     *
     * @param self this member
     * @param transport updated when a member is added, changed or removed
     * @param learnersMax learners that the cluster may have from version 3.6 on
     */
    public record PeerSide(long self, PeerTransport transport, int learnersMax) {}

    public EntryApplier(
            State state,
            Rafts rafts,
            Function<ConfChange, ConfState> raft,
            RequestApplier requests,
            Proposed proposed,
            ApplyEvents events,
            SlowRequests slow)
            throws IOException {
        this.store = state.store();
        this.restorer = state.restorer();
        this.reopener = state.reopener();
        this.rafts = rafts;
        this.consistentIndex = state.consistentIndex();
        this.appliedIndex = state.appliedIndex();
        this.hashes = state.hashes();
        this.membership = state.membership();
        this.requests = requests;
        this.v2 = new V2Applier(state.tree(), state.membership());
        v2.load(store.get());
        this.confChanges = new ConfChangeApplier(
                state.membership(),
                new ConfChangeRules(state.membership(), state.peers().learnersMax()),
                raft,
                state.confState(),
                state.peers().self(),
                state.peers().transport(),
                () -> answers.add(events::removed));
        this.proposed = proposed;
        this.events = events;
        this.slow = slow;
    }

    @Override
    public void apply(List<Entry> entries) throws IOException, UnknownEntryException {
        int from = 0;
        while (from < entries.size()) {
            from = applyGroup(entries, from, groupEnd(entries, from));
        }
        Entry last = entries.get(entries.size() - 1);
        events.applied(last.index(), last.term(), confChanges.confState());
    }

    @Override
    public void restore(Snapshot snapshot) throws IOException {
        restorer.restore(snapshot);
        consistentIndex.reload(store.get());
        v2.load(store.get());
        membersAligned = false;
        confChanges.restored(snapshot.metadata().confState());
        appliedIndex.reached(snapshot.index());
        events.applied(snapshot.index(), snapshot.term(), confChanges.confState());
    }

    private static int groupEnd(List<Entry> entries, int from) {
        int to = from;
        long bytes = 0;
        while (to < entries.size() && to - from < GROUP_ENTRIES_MAX.get() && bytes < GROUP_BYTES_MAX.get()) {
            bytes += entries.get(to).size();
            to++;
        }
        return to;
    }

    /** Returns the position of the first entry that is left. */
    private int applyGroup(List<Entry> entries, int from, int to) throws IOException, UnknownEntryException {
        int next = from;
        Entry completed = null;
        Throwable failure = null;
        StoreTxn txn = store.get().begin();
        slow.entryBegins();
        try {
            if (!membersAligned && entries.get(from).index() > consistentIndex.get()) {
                membersAligned = true;
                membership.align(txn);
            }
            while (next < to && !raised) {
                Entry entry = entries.get(next++);
                applyEntry(txn, entry);
                completed = entry;
                // Up to the consistent index the store is ahead of the entry, so its hash is not the entry's.
                if (entry.index() > consistentIndex.get()) {
                    hashes.applied(entry.index());
                }
            }
        } catch (Throwable e) {
            failure = e;
            throw e;
        } finally {
            end(txn, completed, failure);
        }
        Entry last = entries.get(next - 1);
        if (raised) {
            raised = false;
            reopener.reopen();
            // This promotes the new lessor of the term's leader.
            begun = last.term();
        }
        if (begun != NO_TERM) {
            events.termBegan(begun);
            begun = NO_TERM;
        }
        appliedIndex.reached(last.index());
        for (int i = 0; i < answers.size(); i++) {
            answers.get(i).run();
        }
        answers.clear();
        return next;
    }

    /**
     * Ends a transaction with the index of its last completed entry, which may be followed by an unknown entry that has written
     * nothing. After any other failure an entry may be half applied, so the transaction is aborted, and the next start applies
     * the whole group again.
     */
    private void end(StoreTxn txn, @Nullable Entry completed, @Nullable Throwable failure) {
        try {
            if (completed != null && completed.index() > consistentIndex.get()) {
                v2.savePosition(txn);
                consistentIndex.advance(txn, completed.index(), completed.term(), confChanges.confState());
            }
        } finally {
            if (failure == null) {
                txn.end();
            } else {
                txn.abort(failure);
            }
        }
    }

    private void applyEntry(StoreTxn txn, Entry entry) throws IOException, UnknownEntryException {
        if (entry.type() != EntryType.NORMAL) {
            ConfChange change = rafts.confChange(entry);
            Optional<String> refusal = confChanges.applyOrReturnRefusal(txn, change);
            slow.entryBegins();
            answers.add(() -> proposed.answerConfChange(change.id(), refusal));
        } else if (entry.size() == 0) {
            begun = entry.term();
        } else if (EntryCodec.isV2(entry.data())) {
            membership.versions().appliedV2Entry();
            Request request = Request.parseFrom(entry.data());
            V2Outcome outcome = v2.apply(txn, request, entry.index());
            slow.entryBegins();
            answers.add(() -> proposed.answerV2(request.getID(), outcome));
        } else {
            applyRequest(txn, entry);
        }
    }

    private void applyRequest(StoreTxn txn, Entry entry) throws IOException, UnknownEntryException {
        boolean stored = entry.index() <= consistentIndex.get();
        if (stored && !EntryCodec.reachesBeyondStore(entry.data())) {
            return;
        }
        long id = EntryCodec.requestId(entry.data());
        InternalRaftRequest request = id == 0 ? null : proposed.request(id);
        boolean awaited = request != null;
        if (request == null) {
            request = parse(entry.data());
        }
        if (applyMembership(membership, txn, request)) {
            answers.add(() -> proposed.answer(id, Outcome.NOTHING));
            return;
        }
        if (RevisionRaise.isEntry(request)) {
            raised = !stored && requests.raise(txn, request);
            // Also without an effect: etcd and release 2.0.0 stop at such an entry in the log.
            membership.versions().requestSnapshot();
            answers.add(() -> proposed.answer(id, Outcome.NOTHING));
            return;
        }
        if (stored || (!awaited && request.hasRange())) {
            return;
        }
        Outcome ofAuth = requests.applyAuth(txn, request, entry.index());
        Outcome withheld = awaited && ofAuth == null ? requests.withheld(request) : null;
        if (withheld != null) {
            answers.add(() -> proposed.answer(id, withheld));
            awaited = false;
        }
        Outcome outcome = ofAuth != null ? ofAuth : requests.apply(txn, request, awaited);
        slow.applied(request, outcome);
        if (awaited) {
            answers.add(() -> answer(id, outcome));
        } else if (outcome.overQuota()) {
            answers.add(() -> events.quotaExceeded(() -> {}));
        }
    }

    private void answer(long id, Outcome outcome) {
        if (outcome.overQuota()) {
            events.quotaExceeded(() -> proposed.answer(id, outcome));
        } else {
            proposed.answer(id, outcome);
        }
    }

    /**
     * Applies the v3 forms of the cluster version, member attributes and downgrades, which like v2 entries are replayed from the
     * {@code .snap} on, and the record of the default retention; false for any other request.
     */
    static boolean applyMembership(Membership membership, StoreTxn txn, InternalRaftRequest request)
            throws IOException {
        try {
            if (request.hasClusterVersionSet()) {
                membership.setClusterVersion(txn, request.getClusterVersionSet().getVer());
                return true;
            }
            if (request.hasClusterMemberAttrSet()) {
                ClusterMemberAttrSetRequest set = request.getClusterMemberAttrSet();
                membership.setAttributes(
                        txn,
                        set.getMemberID(),
                        set.getMemberAttributes().getName(),
                        set.getMemberAttributes().getClientUrlsList());
                return true;
            }
            if (request.hasDowngradeInfoSet()) {
                DowngradeInfoSetRequest set = request.getDowngradeInfoSet();
                membership.setDowngrade(txn, set.getEnabled(), set.getVer());
                return true;
            }
        } catch (V2Exception e) {
            throw new IOException("the v2 tree does not take a change of membership: " + e.getMessage(), e);
        }
        return membership.defaultRetention().apply(txn, request);
    }

    static InternalRaftRequest parse(byte[] data) throws InvalidProtocolBufferException {
        CodedInputStream input = CodedInputStream.newInstance(data);
        input.enableAliasing(true);
        try {
            return InternalRaftRequest.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new IllegalStateException("reading from an array does not fail", e);
        }
    }
}
