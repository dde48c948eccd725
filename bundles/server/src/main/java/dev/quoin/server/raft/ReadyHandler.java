package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.Ready;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SoftState;
import dev.quoin.api.raft.Urgent;
import dev.quoin.server.concurrent.SerialExecutor;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries out each {@link Ready}: sends the appends, persists, sends the acks and votes, applies the committed entries,
 * and advances. Runs on Raft's thread.
 *
 * <p>At most one Ready is outstanding. Proposals that arrive while it is persisted go into the next one, and so share
 * the next sync. A sole voter writes the log on Raft's thread, which saves a single request two thread hand-overs; it
 * has no heartbeats to send during the write that could prevent an election.
 */
final class ReadyHandler {

    private final Raft raft;
    private final LogWriter logWriter;
    private final ApplyLoop applyLoop;
    private final CommittedLog committed;
    private final Transport transport;
    private final SerialExecutor executor;
    private final RaftStatus status;
    private final RaftClock clock;
    private final ForwardedProposals forwarded;
    private final UnappliedLog unapplied;
    private @Nullable RaftListener listener;
    private SoftState softState = new SoftState(Raft.NONE, RaftRole.FOLLOWER);
    private boolean outstanding;
    private boolean broken;

    ReadyHandler(
            Raft raft,
            LogWriter logWriter,
            ApplyLoop applyLoop,
            CommittedLog committed,
            Transport transport,
            SerialExecutor executor,
            RaftStatus status,
            RaftClock clock,
            ForwardedProposals forwarded,
            UnappliedLog unapplied) {
        this.raft = raft;
        this.logWriter = logWriter;
        this.applyLoop = applyLoop;
        this.committed = committed;
        this.transport = transport;
        this.executor = executor;
        this.status = status;
        this.clock = clock;
        this.forwarded = forwarded;
        this.unapplied = unapplied;
    }

    /** Starts Raft's executor. */
    void start(RaftListener raftListener) {
        listener = raftListener;
        executor.start(e -> {
            broken = true;
            raftListener.fatal("failed to save Raft hard state and entries, or to apply", e);
        });
    }

    /** Whether the log's thread is persisting a Ready. */
    boolean outstanding() {
        return outstanding;
    }

    /** Publishes Raft's state to the other threads. */
    void publishStatus() {
        status.observe(raft, softState);
    }

    /** Handles each Ready, until one has to wait for the log's thread or none is left. */
    void work() {
        while (!broken && !outstanding && hasReady()) {
            handle(raft.ready());
        }
        if (outstanding && !broken) {
            sendUrgent();
        }
        publishStatus();
    }

    private boolean hasReady() {
        unapplied.update();
        return raft.hasReady();
    }

    /** While a Ready is persisted: reports a change of leader and confirmed reads, and sends what needs no write. */
    private void sendUrgent() {
        observeLeadership(raft.softState());
        Urgent urgent = raft.urgent();
        for (ReadState read : urgent.readStates()) {
            raftListener().confirmed(read);
        }
        if (!urgent.messages().isEmpty()) {
            transport.send(urgent.messages());
        }
    }

    private void observeLeadership(SoftState now) {
        if (now.leader() != softState.leader() || now.role() != softState.role()) {
            softState = now;
            publishStatus();
            forwarded.again();
            raftListener().leadership(now, status.term());
        }
    }

    private void handle(Ready ready) {
        SoftState changed = ready.softState();
        if (changed != null) {
            observeLeadership(changed);
        }
        for (ReadState read : ready.readStates()) {
            raftListener().confirmed(read);
        }
        if (!ready.messages().isEmpty()) {
            transport.send(ready.messages());
        }
        HardState hardState = ready.hardState();
        HardState unwritten = hardState == null ? HardState.EMPTY : hardState;
        Snapshot snapshot = ready.snapshot();
        if (snapshot != null) {
            outstanding = true;
            unapplied.replaced();
            committed.restartAfter(snapshot.metadata());
            logWriter.installThen(
                    snapshot,
                    unwritten,
                    () -> executor.submit(() -> {
                        outstanding = false;
                        applyLoop.restore(snapshot);
                        sendAcksAndVotesThenAdvance(ready);
                    }));
        } else if (!ready.mustSync()) {
            if (hardState != null) {
                logWriter.postpone(hardState);
            }
            finish(ready);
        } else if (status.soleVoter()) {
            logWriter.saveAlone(unwritten, ready.entries(), softState.role() == RaftRole.LEADER);
            finish(ready);
        } else {
            outstanding = true;
            applyEarly(ready);
            logWriter.saveThen(
                    unwritten,
                    ready.entries(),
                    () -> executor.submit(() -> {
                        outstanding = false;
                        finishPersisted(ready);
                    }));
        }
    }

    /** Applies committed entries before this Ready's write, unless some of them are part of that write. */
    private void applyEarly(Ready ready) {
        if (!needsOwnWrite(ready)) {
            apply(ready.committedEntries());
        }
    }

    private void finishPersisted(Ready ready) {
        if (needsOwnWrite(ready)) {
            apply(ready.committedEntries());
        }
        sendAcksAndVotesThenAdvance(ready);
    }

    private void finish(Ready ready) {
        // Advance first, so that the entries that this commits do not wait for an apply on this thread.
        sendAcksAndVotesThenAdvance(ready);
        publishStatus();
        apply(ready.committedEntries());
    }

    private void sendAcksAndVotesThenAdvance(Ready ready) {
        if (!ready.messagesAfterPersist().isEmpty()) {
            transport.send(ready.messagesAfterPersist());
        }
        raft.advance();
        clock.written();
    }

    private static boolean needsOwnWrite(Ready ready) {
        List<Entry> committed = ready.committedEntries();
        List<Entry> entries = ready.entries();
        return !committed.isEmpty()
                && !entries.isEmpty()
                && committed.get(committed.size() - 1).index() >= entries.get(0).index();
    }

    private void apply(List<Entry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        committed.add(entries);
        unapplied.handedOut(entries);
        if (status.soleVoter() && executor.quiet() && applyLoop.tryApply(entries)) {
            return;
        }
        applyLoop.submit(entries);
    }

    private RaftListener raftListener() {
        return Objects.requireNonNull(listener, "not started");
    }
}
