package dev.quoin.api.log;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotSource;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A source of snapshots that also supplies compacted entries, so that a leader need not send a snapshot to a follower
 * that lacks them. The owner of a {@link Raft} passes it to {@link Rafts} as its {@link SnapshotSource}.
 *
 * <p>The methods are called on Raft's owner thread, and must not block, throw or call back into Raft.
 */
@ConsumerType
public interface LogSource extends SnapshotSource {

    /** The result of {@link #term} for an index after which a follower needs a snapshot. */
    long UNKNOWN_TERM = -1;

    /**
     * Returns the term at an index before {@link Raft#firstIndex()}, if all compacted entries after it can be supplied, and
     * otherwise {@link #UNKNOWN_TERM}.
     *
     * <p>Raft may also ask for a durable entry that is not committed. A term then promises to supply that entry until it is handed out
     * for applying, so that Raft can drop its data. {@link Raft#entries} returns it without data meanwhile.
     */
    long term(long index);

    /**
     * Returns some consecutive entries from an index on, or an empty list if they must be read first. When that read has
     * ended, the owner calls {@link Raft#tellCommit()}, and Raft asks again. If it has failed, the term is then unknown.
     *
     * @param follower the member that the entries are for, which is this one if they are to be applied
     * @param from a compacted index, whose predecessor's {@link #term} is known, or one whose data Raft has dropped
     */
    List<Entry> entries(long follower, long from);
}
