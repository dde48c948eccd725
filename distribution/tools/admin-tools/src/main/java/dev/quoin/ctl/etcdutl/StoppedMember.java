package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.CurrentCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The log and database of a member that is not running, etcd's or Quoin's. The WAL is locked until it is closed. */
final class StoppedMember implements AutoCloseable {
    private final OfflineMember member;
    private final Optional<StoredSnapshot> snapshot;
    private final WriteAheadLog log;
    private final StoredState state;

    private StoppedMember(
            OfflineMember member, Optional<StoredSnapshot> snapshot, WriteAheadLog log, StoredState state) {
        this.member = member;
        this.snapshot = snapshot;
        this.log = log;
        this.state = state;
    }

    static StoppedMember open(OfflineMember member) throws IOException, CommandException {
        requireLog(member);
        requireStopped(member);
        Optional<StoredSnapshot> start;
        StoredState state;
        if (Databases.isQuoin(member)) {
            CurrentCopy plan = StoredState.plan(member, true);
            start = plan.start();
            state = StoredState.of(member, plan);
        } else {
            start = member.newestSnapshot();
            // etcd 2 has no database, and write-back writes none where the WAL is complete.
            boolean none = !member.disk().exists(Databases.etcdFile(member));
            state = new StoredState(none ? null : member.images().read(Databases.etcdFile(member)), null);
        }
        try {
            return new StoppedMember(member, start, member.logs().open(member.walDirectory(), mark(start)), state);
        } catch (IOException | RuntimeException e) {
            try (state) {
                throw e;
            }
        }
    }

    static void requireLog(OfflineMember member) throws IOException, CommandException {
        if (!member.logs().exists(member.walDirectory())) {
            throw new CommandException("no WAL found in " + member.walDirectory() + ": check --data-dir and --wal-dir");
        }
    }

    static void requireStopped(OfflineMember member) throws IOException, CommandException {
        if (member.running()) {
            throw inUse(member);
        }
    }

    static CommandException inUse(OfflineMember member) {
        return new CommandException(member.dataDirectory() + " is in use by a running member: stop it first");
    }

    static SnapshotMark mark(Optional<StoredSnapshot> snapshot) {
        return snapshot.map(at -> new SnapshotMark(at.index(), at.term(), null)).orElse(SnapshotMark.NONE);
    }

    /** The snapshot that the log is read from. */
    Optional<StoredSnapshot> snapshot() {
        return snapshot;
    }

    /** May be called once. */
    LogContent takeLog() {
        return log.takeContent();
    }

    /** Null where only the WAL holds the data. */
    @Nullable
    BackendSnapshot database() {
        return state.database();
    }

    /** Stores all changes to {@link #database}, or none if it is interrupted. Do not read the database afterwards. */
    void commit(EditedDatabase edited, Progress progress) throws IOException, CommandException {
        StateStore store = state.store();
        if (store != null) {
            StoreTxn txn = store.begin();
            edited.applyTo(txn);
            txn.end();
            store.commit(Durability.SYNCED);
        } else if (!isQuoin()) {
            Databases.replace(member, Databases.etcdFile(member), state.database(), edited, progress);
        } else {
            writeCheckpoint(edited, progress);
        }
    }

    /** As {@link #commit}, for data that no entry of the WAL holds: a backend that is lost must be rebuilt with it. */
    void commitUnlogged(EditedDatabase edited, Progress progress) throws IOException, CommandException {
        commit(edited, progress);
        if (state.store() != null) {
            writeCheckpoint(edited, progress);
        }
    }

    private void writeCheckpoint(EditedDatabase edited, Progress progress) throws IOException, CommandException {
        Path checkpoint = member.checkpoint(mark(snapshot).index());
        Databases.replace(member, checkpoint, state.database(), edited, progress);
    }

    boolean isQuoin() {
        return Databases.isQuoin(member);
    }

    @Override
    public void close() throws IOException {
        try (log) {
            state.close();
        }
    }
}
