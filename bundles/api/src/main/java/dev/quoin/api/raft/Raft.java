package dev.quoin.api.raft;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The Raft state machine of one member. It performs no I/O, starts no threads, reads no clock and never blocks. It is
 * not thread-safe: one thread, the owner, makes all calls.
 *
 * <p>The owner passes in ticks, messages and proposals. Whenever {@link #hasReady()} is true, it calls
 * {@link #ready()}, does the work that the {@link Ready} lists, and calls {@link #advance()}. Between these two calls
 * the Ready is <em>outstanding</em>, and no other can be taken. The owner may continue to pass inputs during that time,
 * and their results appear in the next Ready.
 *
 * <p>All log entries since the last {@link #compact} are kept in memory. A Ready cannot be undone, so the member must
 * stop if it fails to persist one.
 */
@ConsumerType
public interface Raft {

    /** The member ID that stands for no member, for example when no leader is known. */
    long NONE = 0;

    /** Advances Raft's clock by one tick, which drives elections, heartbeats and the leader's lease. */
    void tick();

    /** Starts an election now, unless this member may not campaign or a configuration change waits to be applied. */
    void campaign();

    /**
     * Asks the other members whether they would vote for this one, and starts an election only if a majority would
     * (thesis §9.6). This works even if pre-vote is not configured. Asking does not increase any member's term, so it
     * is safe at any time.
     */
    void preCampaign();

    /**
     * Proposes one normal entry. A follower forwards it to its leader, and a forwarded proposal may be lost silently.
     *
     * @param data the payload, which is not copied and must not be changed afterwards
     * @throws ProposalDroppedException if the proposal was neither appended nor forwarded
     */
    void propose(byte[] data) throws ProposalDroppedException;

    /**
     * Proposes normal entries that are appended together, in order, or not at all.
     *
     * @param data one payload for each entry; the arrays are not copied and must not be changed afterwards
     * @throws ProposalDroppedException if none was appended
     */
    void propose(List<byte[]> data) throws ProposalDroppedException;

    /**
     * Proposes a configuration change. While an earlier one is unapplied, or the change does not fit a joint
     * configuration, the leader appends an empty normal entry in its place, as etcd does.
     *
     * @throws ProposalDroppedException if nothing was appended
     */
    void proposeConfChange(ConfChange change) throws ProposalDroppedException;

    /**
     * Processes a message from another member. Stale messages, unknown and local types, and responses from members
     * outside the configuration are ignored.
     */
    void step(Message message);

    /**
     * Requests the index that a linearizable read must wait for. The answer arrives later as a {@link ReadState} with
     * the same context. The request is silently dropped if there is no leader, a message is lost or too many requests
     * are waiting, so retry with a new context after a timeout.
     *
     * @param context an identifier that is unique across all members, restarts and retries
     */
    void readIndex(byte[] context);

    /** Asks the leader to transfer leadership to a voter (thesis §3.10); gives up after an election timeout. */
    void transferLeadership(long transferee);

    /** Tells a leader that the last message to a peer was lost, so that it probes before it sends more. */
    void reportUnreachable(long id);

    /**
     * Tells a leader that a snapshot transfer has ended. Without this report, the leader sends no entries to that
     * follower until the follower responds.
     *
     * @param received false if the transfer failed
     */
    void reportSnapshot(long id, boolean received);

    /**
     * Returns whether this member is the leader and has yet to send a commit index of at least {@code index} to a
     * follower whose replication is not paused. The next {@link Ready} or {@link Urgent} sends the commit index anyway,
     * so the owner need not check this.
     */
    boolean owesCommit(long index);

    /**
     * Sends each follower the commit index and the entries that it lacks, with the next Ready. A leader does so without this
     * call too, except for compacted entries that it has been waiting for.
     */
    void tellCommit();

    /**
     * Makes a follower forget its leader, so that it can grant votes at once even if {@link RaftConfig#checkQuorum()}
     * is set. This has no effect with {@link ReadOnlyOption#LEASE_BASED} reads.
     */
    void forgetLeader();

    /** Returns whether {@link #ready()} has work for the owner. The result is false while a Ready is outstanding. */
    boolean hasReady();

    /**
     * Returns the next batch of work. The owner calls {@link #advance()} when it has done that work.
     *
     * @throws IllegalStateException if a Ready is outstanding
     */
    Ready ready();

    /**
     * Removes and returns the output that need not wait until the outstanding {@link Ready} is persisted: heartbeats,
     * appends to followers and confirmed reads. The owner may call this at any time, or never, because output that is
     * not taken here appears in the next Ready.
     *
     * <p>Once a Ready has been outstanding for an election timeout, the result is empty. A leader with a stalled disk
     * therefore stops sending heartbeats, and the other members elect a new leader. An owner that detects the stall
     * earlier may call {@link #transferLeadership}, and send the messages that this method then returns.
     */
    Urgent urgent();

    /**
     * Reports that the outstanding {@link Ready} has been persisted, and its committed entries passed to the
     * application. Only then does a leader count its own entries, or a candidate its own vote, towards a quorum. A
     * cluster with one voter therefore commits an entry only after syncing it.
     *
     * @throws IllegalStateException if no Ready is outstanding
     */
    void advance();

    /**
     * Applies a committed configuration change. Call this once for each configuration change in
     * {@link Ready#committedEntries()}, in log order, at any time after {@link #ready()}. If the application rejects
     * the change, pass {@link ConfChange#refused()} instead. An owner that replays old entries itself passes their changes
     * before any other input.
     *
     * @return the configuration after this change, as {@link #confState()}
     */
    ConfState applyConfChange(ConfChange change);

    /**
     * Discards the in-memory entries up to and including an index, but remembers the term of that entry. Does nothing
     * if they have already been discarded.
     *
     * @param index the last entry to discard, at most {@link #applied()}
     */
    void compact(long index);

    /**
     * Discards the oldest entries like {@link #compact}, but stops once {@link #logBytes()} is at most
     * {@code bytesMax}. The default implementation discards all entries up to the index.
     *
     * @param index the last entry that may be discarded, at most {@link #applied()}
     */
    default void compactToSize(long index, long bytesMax) {
        compact(index);
    }

    /**
     * Returns the total payload size of the entries in memory, in bytes, or 0 if the implementation does not track it.
     */
    default long logBytes() {
        return 0;
    }

    /** Returns a copy of the state, with each member's progress on a leader. */
    Status status();

    /** Returns the current leader and this member's role. */
    SoftState softState();

    /** Returns the leader of the current term, or {@link #NONE}. */
    long leader();

    /** Returns the current term. */
    long term();

    /**
     * Returns the configuration after the last change or snapshot that the owner has applied, which is the one to
     * record in a snapshot at that index. The configuration of a snapshot that was received but not yet applied appears
     * only in {@link #status()}.
     */
    ConfState confState();

    /**
     * Returns whether this member still lacks entries that it acknowledged and then lost; see
     * {@link RaftStart#acknowledged}. Once the result is false, it stays false.
     */
    boolean owesEntries();

    /** Returns the first index in the log; everything before is compacted. */
    long firstIndex();

    /** Returns the last index in the log, durable or not; {@code firstIndex() - 1} if the log is empty. */
    long lastIndex();

    /** Returns the index up to which all entries are durable on this member. */
    long stable();

    /** Returns the highest index known to be committed. */
    long committed();

    /**
     * Returns the highest index that was delivered for applying, as an entry or in a snapshot, and confirmed by
     * {@link #advance()}.
     */
    long applied();

    /**
     * Returns a range of log entries, including those that are not durable yet.
     *
     * @param from the first index, at least {@link #firstIndex()}
     * @param to the index after the last, at most {@code lastIndex() + 1}
     * @throws IndexOutOfBoundsException if the range is not in the log
     */
    List<Entry> entries(long from, long to);

    /**
     * Returns the term of the entry at an index, which may also be the index just before {@link #firstIndex()}.
     *
     * @throws IndexOutOfBoundsException if the term at that index is not known
     */
    long termAt(long index);
}
