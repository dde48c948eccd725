package dev.quoin.server;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.server.apply.AuthApplier;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.apply.EntryApplier;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.RequestApplier;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.StartupReplay;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.StateChecks;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.MembershipFiles.AcceptedForce;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Fork;
import dev.quoin.server.membership.NoPeers;
import dev.quoin.server.membership.RevisionRaise;
import dev.quoin.server.raft.Applier;
import dev.quoin.server.snapshot.Checkpoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a force whose removals are in the log: raises the revision as a restore does, because the lost members may have given out later
 * ones.
 *
 * <p>The revision is raised before the member runs. So the whole log is applied first, and the raised state becomes a snapshot at the index after its end, like
 * one from a leader. A member that joins gets that snapshot, and no replay can pass the index, which has no entry. The file {@code forced} is
 * deleted last, and the next start repeats every step while it exists.
 */
final class ForcedStart {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedStart.class);

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final Checkpoints checkpoints;
    private final MembershipFiles files;

    ForcedStart(MemberOptions options, MemberDependencies dependencies, Checkpoints checkpoints) {
        this.options = options;
        this.dependencies = dependencies;
        this.checkpoints = checkpoints;
        files = new MembershipFiles(options.directory(), dependencies.disk());
    }

    /** Returns what the member starts from, which is {@code booted} unless this start has forced it. Both have the same log and store. */
    Booted complete(Booted booted) throws IOException, BootException {
        Optional<AcceptedForce> accepted = files.forced();
        HardState forced = booted.hardState();
        if (accepted.isEmpty() || booted.isNewCluster() || forced.term() == 0) {
            files.clearForced();
            return booted;
        }
        EtcdRelease release = booted.release(options);
        StateChecks checks = new StateChecks(options, release, dependencies);
        LevelSettings settings = new LevelSettings(options, release.level());
        SnapshotMetadata snapshot = new SnapshotMetadata(
                ConfState.of(List.of(booted.memberId()), List.of()), forced.commit() + 1, forced.term());
        booted.log().sync();
        AcceptedForce force = accepted.get().withSnapshotIndex(snapshot.index());
        files.setForced(force);
        long latest;
        ReplicatedState state = ReplicatedState.open(booted, dependencies, settings.keyValues(), options, checks);
        try {
            state.identify(release, null);
            Applier applier = applier(booted, state, release.level(), snapshot.confState());
            StartupReplay.apply(applier, booted.entries());
            StartupReplay.apply(applier, List.of(Entry.empty(snapshot.term(), snapshot.index())));
            latest = state.keyValues().revision();
        } finally {
            state.close(store -> {});
        }
        if (force.revisionBefore() == 0) {
            force = force.withRevisionBefore(latest);
            files.setForced(force);
        }
        long raised = RestartRevision.alone(latest, dependencies.clock().wallMillis());
        raise(booted, raised);
        HardState hardState = new HardState(forced.term(), forced.vote(), snapshot.index());
        save(booted, snapshot, hardState, settings.snapshots().markWithConfState());
        recordInFork(force, booted.memberId(), raised - force.revisionBefore());
        files.clearForced();
        LOG.atWarn()
                .addKeyValue("from", force.revisionBefore())
                .addKeyValue("to", raised)
                .log("raised the revision of the forced member and marked it as compacted, so that clients reload");
        return booted.continuedFrom(snapshot, hardState);
    }

    private Applier applier(Booted booted, ReplicatedState state, CompatibilityLevel level, ConfState alone)
            throws IOException {
        Headers headers = new Headers(booted.clusterId(), booted.memberId(), booted.hardState()::term);
        TxnApplier txns = new TxnApplier(
                state::keyValues, headers, () -> state.membership().appliesFrom(CompatibilityLevel.V3_7));
        // A quota changes no state by itself: the alarm that it raises is in the log.
        Quota unlimited = new Quota(-1, () -> false, () -> 0);
        RequestApplier requests = new RequestApplier(state::keyValues, state.alarms(), unlimited, headers, txns);
        requests.authorizeWith(new AuthApplier(state.authorizer(), () -> headers.at(0)));
        EntryApplier.State applied = new EntryApplier.State(
                state::store,
                state::tree,
                state.membership(),
                ConsistentIndex.load(state.store(), level.atLeast(CompatibilityLevel.V3_5)),
                state.applied(),
                state.hashes(),
                alone,
                new EntryApplier.PeerSide(
                        booted.memberId(), new NoPeers(), options.cluster().maxLearners()),
                snapshot -> {
                    throw new AssertionError("a member that is not running gets no snapshot");
                },
                () -> state.reopenKeyValues(dependencies, new LevelSettings(options, level)));
        StartupReplay replay = new StartupReplay();
        SlowRequests slow = new SlowRequests(
                dependencies.clock(), Meters.NONE, options.limits().warningApplyMillis());
        Applier applier =
                new EntryApplier(applied, dependencies.rafts(), change -> alone, requests, replay, replay, slow);
        return booted.migrations().replayAfter(booted.snapshot().index(), applier, state::tree, () -> {});
    }

    private static void raise(Booted booted, long revision) throws IOException {
        StoreTxn txn = booted.store().begin();
        RevisionRaise.write(txn, revision);
        txn.end();
        booted.store().commit(Durability.SYNCED);
    }

    /** The snapshot counts once the log commits its mark. The log continues no earlier checkpoint from then on. */
    private void save(Booted booted, SnapshotMetadata snapshot, HardState hardState, boolean markWithConfState)
            throws IOException {
        try (BackendSnapshot pinned = booted.store().pin()) {
            checkpoints.write(snapshot.index(), pinned);
        } catch (IOException e) {
            if (!booted.store().durable()) {
                throw e;
            }
            // The last survivor must be able to go on with a disk that is too full for a second copy.
            LOG.atWarn()
                    .addKeyValue("error", e.toString())
                    .log("cannot save a checkpoint; until there is one, a lost backend needs a peer or a backup");
            dependencies.disk().delete(options.directory().checkpoint(snapshot.index()));
        }
        dependencies
                .snapshots()
                .save(options.directory().snap(), snapshot, booted.tree().snapshot());
        ConfState members = markWithConfState ? snapshot.confState() : null;
        booted.log().saveMark(new SnapshotMark(snapshot.index(), snapshot.term(), members));
        booted.log().save(hardState, List.of());
        booted.log().sync();
        checkpoints.deleteBefore(snapshot.index());
    }

    /** The members of a list must not take the raise for writes of clients. */
    private void recordInFork(AcceptedForce force, long self, long raisedBy) throws IOException {
        List<Fork> forks = new ArrayList<>(files.forks());
        int last = forks.size() - 1;
        if (last >= 0
                && forks.get(last).member() == self
                && forks.get(last).writes().equals(force.writes())) {
            forks.set(last, forks.get(last).withRaisedBy(raisedBy));
            files.setForks(forks);
        }
    }
}
