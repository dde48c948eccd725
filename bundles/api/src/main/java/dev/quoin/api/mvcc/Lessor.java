package dev.quoin.api.mvcc;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StoreTxn;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The manager of a member's leases.
 *
 * <p>{@link #grant}, {@link #revoke} and {@link #checkpoint} change replicated state, so only the apply thread may call
 * them. Any thread may call the other methods. The leader's lessor is the <em>primary</em>, and only the primary renews
 * leases and lets them expire. A <em>checkpoint</em> replicates a lease's remaining time, so that a new leader does not
 * restart the full time to live.
 */
@ConsumerType
public interface Lessor {

    /**
     * Creates and stores a lease. A time to live below {@link MvccOptions#minLeaseTtlSeconds} is raised to that
     * minimum.
     *
     * @param id the ID of the new lease, which must not be 0
     */
    Lease grant(StoreTxn txn, long id, long ttlSeconds) throws LeaseExistsException, LeaseTtlTooLargeException;

    /** Revokes a lease and deletes its keys, in sorted order, in one transaction of {@code store}. */
    void revoke(StoreTxn txn, MvccStore store, long id) throws LeaseNotFoundException;

    /**
     * Records the remaining time that the primary reported for a lease. A time of 0 clears the checkpoint. An unknown
     * lease is ignored.
     */
    void checkpoint(StoreTxn txn, long id, long remainingSeconds);

    /**
     * Restarts a lease's time to live, if this lessor is the primary. That includes a lease whose time has run out:
     * the caller knows whether it is revoking the lease, and then does not renew it.
     *
     * @return the time to live in seconds, or -1 if this lessor is not the primary, in which case the lease is not
     *     looked up
     * @throws LeaseNotFoundException if the lease does not exist
     */
    long renew(long id) throws LeaseNotFoundException;

    /**
     * Returns whether the lease has a checkpoint, either applied or returned by {@link #checkpointsDue} and still
     * pending. A renewal of such a lease survives a change of leader only after a later checkpoint of 0 seconds has
     * been applied.
     */
    default boolean checkpointed(long id) {
        return false;
    }

    /** Returns the lease with this ID, or null if there is none. */
    @Nullable
    Lease lookup(long id);

    /** Returns the keys attached to a lease in ascending order, or an empty list if the lease does not exist. */
    List<ByteString> keys(long id);

    /** Returns the same keys as {@link #keys} in any order, which saves sorting them. */
    default List<ByteString> unorderedKeys(long id) {
        return keys(id);
    }

    /** Returns all leases, ordered by the time they expire, as etcd lists them. */
    List<Lease> leases();

    /**
     * Makes this lessor the primary. Each lease restarts with its checkpointed remaining time, or else its full time to
     * live, plus {@code extendMillis}.
     */
    void promote(long extendMillis);

    /** Ends this lessor's role as the primary, so that it no longer lets leases expire. */
    void demote();

    /** Returns whether this lessor is the primary. */
    boolean primary();

    /**
     * Returns the IDs of at most {@code limit} expired leases, which the caller should revoke. A lease that is not
     * revoked is returned again after a retry interval.
     */
    List<Long> expired(int limit);

    /** Returns at most {@code limit} leases for which the caller should now propose a checkpoint. */
    List<Lease> checkpointsDue(int limit);
}
