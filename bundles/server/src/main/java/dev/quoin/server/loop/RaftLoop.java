package dev.quoin.server.loop;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.Ready;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SoftState;
import dev.quoin.api.raft.Urgent;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the Raft state machine and does what its {@link Ready} says: send at once, persist, then send acks and votes, apply
 * what is committed, advance.
 *
 * <p>At most one Ready is outstanding; what is proposed while it is being persisted goes into the next one, and so into the
 * next sync. Where this member is the only voter there is nobody to step down for, and the log is written on this thread:
 * a lone request then costs no hand-over.
 */
public final class RaftLoop {

    private final Raft raft;
    private final long id;
    private final LoopSettings settings;
    private final LogWriter logWriter;
    private final ApplyLoop applyLoop;
    private final Transport transport;
    private final SerialExecutor executor;
    private final MessageInbox inbox;
    private final ForwardedProposals forwarded;
    private final DiskStall stall;
    private final StepDown stepDown;
    private final DepartedLeader departedLeader;
    private final RaftStatus status;
    private final RaftClock clock;
    private volatile boolean timeWaits;
    private @Nullable RaftListener listener;
    private boolean outstanding;
    private SoftState softState = new SoftState(Raft.NONE, RaftRole.FOLLOWER);
    private boolean electsAlone;
    private boolean broken;

    /** The index of the last snapshot that this member saved. */
    private long savedIndex;

    public RaftLoop(
            Raft raft,
            LoopSettings settings,
            LogWriter logWriter,
            ApplyLoop applyLoop,
            Transport transport,
            MemberExecutors executors) {
        this.raft = raft;
        this.id = settings.memberId();
        this.settings = settings;
        this.logWriter = logWriter;
        this.applyLoop = applyLoop;
        this.transport = transport;
        this.executor = executors.serial("quoin-raft", this::work);
        this.inbox = new MessageInbox(executor);
        this.forwarded = new ForwardedProposals(raft, logWriter.backlog());
        this.stall = logWriter.stall();
        this.stepDown = new StepDown(stall.clock(), settings.electionTicks());
        this.departedLeader = new DepartedLeader(id);
        this.status = new RaftStatus(id);
        this.clock = new RaftClock(raft, status, settings.electionTicks(), new FirstContact(transport), departedLeader);
        status.observe(raft, softState);
    }

    /** Starts the three executors. */
    public void start(Applier applier, RaftListener raftListener) {
        listener = raftListener;
        logWriter.start(raftListener);
        applyLoop.start(applier, raftListener);
        executor.start(e -> {
            broken = true;
            raftListener.fatal("failed to save Raft hard state and entries, or to apply", e);
        });
    }

    /** Lets one unit of time pass. The timer's thread, which sees a stalled disk when Raft's own waits for it. */
    public void tick() {
        if (stall.begins() && settings.slowDiskTransfer()) {
            executor.submit(() -> stepDown.transferLeadership(raft, id));
        }
        logWriter.tick();
        // A thread that was held up has heard nobody meanwhile, so that it must not count the time either.
        if (!timeWaits) {
            timeWaits = true;
            executor.submit(this::passTime);
        }
    }

    private void passTime() {
        timeWaits = false;
        clock.tick(outstanding, stall.stalled());
        stepDown.tick(raft);
        forwarded.tick();
    }

    /**
     * Lets this member elect itself as soon as it is the only voter: nobody else could win, so there is nothing to wait for.
     * Raft does not campaign while a change of the configuration waits to be applied, so an initial member, or one that
     * replays its log, tries again after each.
     */
    public void electWhenAlone() {
        executor.submit(() -> {
            electsAlone = true;
            electIfAlone();
        });
    }

    /** From now on this member campaigns only where the others elect no leader. */
    public void standBack() {
        clock.standBack();
    }

    /** Proposes an entry; {@code dropped} runs if it certainly did not get into the log. */
    public void propose(byte[] data, Consumer<ProposalDroppedException> dropped) {
        executor.submit(() -> {
            try {
                raft.propose(data);
            } catch (ProposalDroppedException e) {
                dropped.accept(e);
            }
        });
    }

    /** Proposes an entry if this member leads in that term, and runs {@code refused} otherwise: it is not forwarded. */
    public void proposeAsLeader(long term, byte[] data, Runnable refused) {
        executor.submit(() -> {
            if (raft.softState().role() != RaftRole.LEADER || raft.term() != term) {
                refused.run();
                return;
            }
            try {
                raft.propose(data);
            } catch (ProposalDroppedException e) {
                refused.run();
            }
        });
    }

    /** Proposes a configuration change. */
    public void propose(ConfChange change, Consumer<ProposalDroppedException> dropped) {
        executor.submit(() -> {
            try {
                raft.proposeConfChange(change);
            } catch (ProposalDroppedException e) {
                dropped.accept(e);
            }
        });
    }

    /** Asks for a read index. */
    public void readIndex(byte[] context) {
        executor.submit(() -> raft.readIndex(context));
    }

    /** Takes another member's message; false where it was passed over because too much waits. */
    public boolean receive(Message message) {
        return !MessageInbox.overloads(message, applyLoop, backlog()) && inbox.take(message, this::step);
    }

    /** Bytes appended to the WAL since it was opened. Any thread. */
    public long logBytesWritten() {
        return logWriter.bytesWritten();
    }

    public LogBacklog backlog() {
        return logWriter.backlog();
    }

    private void step(Message message) {
        forwarded.step(message);
        clock.heard(message.from());
    }

    /** A message to a member was lost. */
    public void unreachable(long member) {
        executor.submit(() -> raft.reportUnreachable(member));
    }

    /** A member's process is gone. Called repeatedly. */
    public void departed(long member) {
        if (member == status.leader() && settings.earlyElection()) {
            executor.submit(() -> departedLeader.departed(raft, member));
        }
    }

    /** How sending a snapshot ended. */
    public void snapshotSent(long member, boolean received) {
        executor.submit(() -> raft.reportSnapshot(member, received));
    }

    /** Lets time pass at once for a member that knows no leader, so that it need not wait for a whole election time-out. */
    void advance(int ticks) {
        executor.submit(() -> clock.advance(ticks));
    }

    /** Runs a task on the apply thread between two groups of entries. */
    public void betweenApplies(Runnable task) {
        applyLoop.run(task);
    }

    /** Puts an applied configuration change into force; completes with the configuration. Waits for Raft's thread. */
    public ConfState applyConfChange(ConfChange change) {
        return executor.ask(() -> changeConfiguration(change));
    }

    /** Forgets the log up to an index. */
    public void compact(long index) {
        executor.submit(() -> raft.compact(Math.min(index, raft.applied())));
    }

    /** A snapshot is durable: the entries up to it may go whenever the log is too large. */
    public void snapshotSaved(long index) {
        executor.submit(() -> savedIndex = Math.min(index, raft.applied()));
    }

    /** Runs a question on Raft's thread. */
    public void inspect(Consumer<Raft> question) {
        executor.submit(() -> question.accept(raft));
    }

    /** Whether every acknowledged write is known to be applied once this index is, so that a local read is linearizable. */
    public boolean soleLeaderAt(long appliedIndex) {
        return status.soleLeaderAt(appliedIndex);
    }

    /** The leader, or {@link Raft#NONE}. */
    public long leader() {
        return status.leader();
    }

    /** Whether this member leads. */
    public boolean leading() {
        return status.leader() == id;
    }

    public long term() {
        return status.term();
    }

    public long committed() {
        return status.committed();
    }

    /**
     * Ends the executors and closes the log. The apply thread goes first: it may be waiting for Raft's thread. What is committed
     * but not applied then is applied by the next start.
     *
     * @param another whether another member of this process follows, to which the log is left open
     * @return whether nothing runs any more
     */
    public boolean close(boolean another) throws IOException {
        boolean applied = applyLoop.close();
        executor.close();
        logWriter.close(executor.ended(), another ? raft : null);
        return applied && executor.ended();
    }

    private ConfState changeConfiguration(ConfChange change) {
        ConfState state = raft.applyConfChange(change);
        status.observe(raft, softState);
        // Soon, not now: the entry of this change still counts as waiting to be applied.
        executor.submit(this::electIfAlone);
        return state;
    }

    private void electIfAlone() {
        if (electsAlone && status.soleVoter() && softState.leader() == Raft.NONE) {
            raft.campaign();
        }
    }

    /** Takes each Ready until one has to wait for the log's thread or nothing is left to do. */
    private void work() {
        if (raft.logBytes() > backlog().bytesMax()) {
            raft.compactToSize(savedIndex, backlog().bytesMax());
        }
        while (!broken && !outstanding && raft.hasReady()) {
            handle(raft.ready());
        }
        if (outstanding && !broken) {
            sendUrgent();
        }
        status.observe(raft, softState);
    }

    /** What need not wait for the write that is going on, also that somebody else leads by now. */
    private void sendUrgent() {
        tellLeadership(raft.softState());
        Urgent urgent = raft.urgent();
        for (ReadState read : urgent.readStates()) {
            raftListener().confirmed(read);
        }
        if (!urgent.messages().isEmpty()) {
            transport.send(urgent.messages());
        }
    }

    private void tellLeadership(SoftState now) {
        if (now.leader() != softState.leader() || now.role() != softState.role()) {
            softState = now;
            status.observe(raft, softState);
            forwarded.again();
            raftListener().leadership(now, status.term());
        }
    }

    private void handle(Ready ready) {
        SoftState changed = ready.softState();
        if (changed != null) {
            tellLeadership(changed);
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

    /** Committed entries that are durable here already need not wait for this Ready's own write. */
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
        // Advance first: what the advance commits is then ready before an inline apply takes its time.
        sendAcksAndVotesThenAdvance(ready);
        status.observe(raft, softState);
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
        if (status.soleVoter() && executor.quiet() && applyLoop.tryApply(entries)) {
            return;
        }
        applyLoop.submit(entries);
    }

    private RaftListener raftListener() {
        return Objects.requireNonNull(listener, "not started");
    }
}
