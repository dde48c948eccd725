package dev.quoin.server.raft;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.SerialExecutor;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Owns the Raft state machine, and is the other threads' way to it: each input becomes a task of Raft's executor. After
 * each burst of tasks, {@link ReadyHandler} carries out the resulting work.
 */
public final class RaftLoop {

    private final Raft raft;
    private final long id;
    private final LoopSettings settings;
    private final LogWriter logWriter;
    private final ApplyLoop applyLoop;
    private final SerialExecutor executor;
    private final MessageInbox inbox;
    private final ForwardedProposals forwarded;
    private final UnappliedLog unapplied;
    private final LogRoom room;
    private final DiskStall stall;
    private final StepDown stepDown;
    private final DepartedLeader departedLeader;
    private final LogConflicts conflicts;
    private final RaftStatus status;
    private final RaftClock clock;
    private final ReadyHandler readyHandler;
    private final WalSource source;

    /** Whether Raft's thread has work that waits for entries to be applied. */
    private volatile boolean awaitsApply;

    private volatile boolean tickQueued;
    private volatile @Nullable RaftListener listener;
    private boolean electsAlone;

    /** Whether Raft's executor waits for a replay. The apply thread owns the state machine until then. */
    private volatile boolean configuring;

    public RaftLoop(
            Raft raft,
            LoopSettings settings,
            LogWriter logWriter,
            ApplyLoop applyLoop,
            WalSource source,
            Transport transport,
            MemberExecutors executors) {
        this.raft = raft;
        this.id = settings.memberId();
        this.settings = settings;
        this.logWriter = logWriter;
        this.applyLoop = applyLoop;
        this.executor = executors.serial("quoin-raft", this::work);
        this.source = source;
        source.afterRead(() -> executor.submit(raft::tellCommit));
        MessageRoom messages = new MessageRoom(MemoryShare.INBOX.limit());
        this.inbox = new MessageInbox(executor, messages);
        this.unapplied = new UnappliedLog(raft, id, source.unappliedBytesMax(), applyLoop, source.uncommitted());
        this.room = new LogRoom(raft, id, source.unappliedBytesMax(), unapplied::bytes);
        applyLoop.afterApply(() -> {
            if (awaitsApply) {
                executor.submit(() -> {});
            }
        });
        this.forwarded = new ForwardedProposals(raft, room, messages, settings.electionTicks());
        this.stall = logWriter.stall();
        this.stepDown = new StepDown(stall.clock(), settings.electionTicks());
        this.departedLeader = new DepartedLeader(id, settings.electionTicks());
        this.conflicts = new LogConflicts(settings.electionTicks(), source.uncommitted()::supplies);
        this.status = new RaftStatus(id);
        this.clock = new RaftClock(raft, status, settings.electionTicks(), new FirstContact(transport), departedLeader);
        this.readyHandler = new ReadyHandler(
                raft, logWriter, applyLoop, source.log(), transport, executor, status, clock, forwarded, unapplied);
        readyHandler.publishStatus();
    }

    /** Sets the entries that are applied before those that Raft hands out. Called before anything else. */
    public void replayFirst(LogReplay entries) {
        configuring = entries.configures();
        applyLoop.replay(entries, () -> {
            if (configuring) {
                configuring = false;
                readyHandler.start(Objects.requireNonNull(listener, "not started"));
            }
        });
    }

    /** Starts the three executors. */
    public void start(Applier applier, RaftListener raftListener) {
        listener = raftListener;
        logWriter.start(raftListener);
        boolean waits = configuring;
        applyLoop.start(applier, raftListener);
        if (!waits) {
            readyHandler.start(raftListener);
        }
    }

    /**
     * Advances Raft's clock by one tick. Called on the timer's thread, which can notice a stalled disk even while
     * Raft's thread is blocked on it.
     */
    public void tick() {
        if (stall.begins() && settings.slowDiskTransfer()) {
            executor.submit(() -> stepDown.transferLeadership(raft, id));
        }
        logWriter.tick();
        // At most one tick is queued. A blocked Raft thread has handled no heartbeat either, so the ticks that it
        // missed must not start an election.
        if (!tickQueued) {
            tickQueued = true;
            executor.submit(this::passTime);
        }
    }

    private void passTime() {
        tickQueued = false;
        clock.tick(readyHandler.outstanding(), stall.stalled());
        stepDown.tick(raft);
        forwarded.tick();
        room.tick();
        source.tick(raft);
        conflicts.tick();
    }

    /**
     * Makes this member campaign as soon as it is the only voter, without an election timeout. Raft does not campaign
     * while a configuration change is unapplied, so a bootstrapping or replaying member tries again after each change.
     */
    public void electWhenAlone() {
        executor.submit(() -> {
            electsAlone = true;
            electIfAlone();
        });
    }

    /** From now on this member campaigns only if the others elect no leader. */
    public void standBack() {
        clock.standBack();
    }

    /** Proposes a client's entry when the log has room for it. */
    public void propose(byte[] data, Proposal proposal) {
        executor.submit(() -> room.propose(data, proposal));
    }

    /** Proposes an entry that the cluster needs, ahead of those that wait; {@code dropped} runs if it did not get into the log. */
    public void proposeEssential(byte[] data, Runnable dropped) {
        executor.submit(() -> {
            if (!room.proposeEssential(data)) {
                dropped.run();
            }
        });
    }

    /** Proposes an entry if this member leads in that term, and runs {@code refused} otherwise: it is not forwarded. */
    public void proposeAsLeader(long term, byte[] data, Runnable refused) {
        executor.submit(() -> {
            if (raft.softState().role() != RaftRole.LEADER || raft.term() != term || !room.proposeEssential(data)) {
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

    /** Asks for a read index; the answer goes to {@link RaftListener#confirmed}. */
    public void readIndex(byte[] context) {
        executor.submit(() -> raft.readIndex(context));
    }

    /** Queues another member's message; false if it was dropped because a queue is full. The leader repeats a dropped append. */
    public boolean receive(Message message) {
        return !(appends(message) && applyLoop.full()) && inbox.take(message, this::step);
    }

    private static boolean appends(Message message) {
        return message.type() == MessageType.APP && !message.entries().isEmpty();
    }

    /** Bytes appended to the WAL since it was opened. Any thread. */
    public long logBytesWritten() {
        return logWriter.bytesWritten();
    }

    /** The entries that have left the heap. */
    public WalSource source() {
        return source;
    }

    public LogConflicts conflicts() {
        return conflicts;
    }

    private void step(Message message) {
        if (conflicts.refuses(raft, message) || (appends(message) && unapplied.refusesAppends())) {
            return;
        }
        RaftListener present = listener;
        if (present != null && commitsBeyondLog(message) && present.logIsOutdated()) {
            return;
        }
        forwarded.step(message);
        clock.heard(message.from());
    }

    /** A leader's heartbeat commits only entries that this member has acknowledged. */
    private boolean commitsBeyondLog(Message message) {
        return message.type() == MessageType.HEARTBEAT
                && message.commit() > raft.lastIndex()
                && message.term() >= raft.term()
                && !raft.owesEntries();
    }

    /** Reports that a message to this member was lost. */
    public void unreachable(long member) {
        executor.submit(() -> raft.reportUnreachable(member));
    }

    /** Reports that a member's peer URLs refuse connections. Called repeatedly. */
    public void departed(long member) {
        if (member == status.leader() && settings.earlyElection()) {
            executor.submit(() -> departedLeader.departed(raft, member));
        }
    }

    /** Reports the outcome of sending a snapshot. */
    public void snapshotSent(long member, boolean received) {
        executor.submit(() -> raft.reportSnapshot(member, received));
    }

    /** Advances the clock by several ticks if no leader is known, which shortens the first election timeout. */
    void advance(int ticks) {
        executor.submit(() -> clock.advance(ticks));
    }

    /** Runs a task on the apply thread between two groups of entries. */
    public void betweenApplies(Runnable task) {
        applyLoop.run(task);
    }

    /** Applies a committed configuration change, and returns the new configuration. Waits for Raft's thread. */
    public ConfState applyConfChange(ConfChange change) {
        return configuring ? changeConfiguration(change) : executor.ask(() -> changeConfiguration(change));
    }

    /** Runs a task with the state machine on Raft's thread. */
    public void inspect(Consumer<Raft> question) {
        executor.submit(() -> question.accept(raft));
    }

    /**
     * Whether this member is the only voter, leads, and has all acknowledged writes once it has applied this index. A
     * local read is then linearizable.
     */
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

    /** The last entry of the log, whether it is committed or not. */
    public LogPosition logEnd() {
        return status.logEnd();
    }

    public long committed() {
        return status.committed();
    }

    /**
     * Stops the executors and closes the log. The apply thread stops first, because it may be waiting for Raft's
     * thread. The next start applies the committed entries that are left.
     *
     * @param another whether the log is left open for a new member instance in this process
     * @return whether the apply thread and Raft's thread have ended
     */
    public boolean close(boolean another) throws IOException {
        boolean applied = applyLoop.close();
        executor.close();
        boolean leaves = another && executor.ended() && source.uncommitted().isEmpty();
        List<Entry> left = leaves ? source.sinceSnapshot(raft) : null;
        source.close();
        logWriter.close(executor.ended(), left);
        return applied && executor.ended();
    }

    private ConfState changeConfiguration(ConfChange change) {
        ConfState state = raft.applyConfChange(change);
        readyHandler.publishStatus();
        // As a task of its own: until this call returns, the change's entry may still count as unapplied.
        executor.submit(this::electIfAlone);
        return state;
    }

    private void electIfAlone() {
        if (electsAlone && status.soleVoter() && status.leader() == Raft.NONE) {
            raft.campaign();
        }
    }

    /** Runs after each burst of tasks on Raft's thread. */
    private void work() {
        do {
            long before = raft.logBytes();
            source.compact(raft, applyLoop.applied());
            unapplied.compacted(before - raft.logBytes());
            // Set before the room is looked at, so that an apply that ends meanwhile is not missed.
            boolean awaits = room.hasWaiters()
                    || !source.uncommitted().isEmpty()
                    || source.uncommitted().isTaking();
            if (awaits != awaitsApply) {
                awaitsApply = awaits;
            }
            room.grant();
            readyHandler.work();
        } while (room.grant());
    }
}
