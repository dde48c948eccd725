package dev.quoin.client.lock;

import dev.quoin.client.lease.RenewedLease;
import io.grpc.Status;

/** A request for a lock or for leadership. It is granted or fails once. It is called on the event loop, and must not block. */
public interface Claim {
    void granted(Hold hold);

    void failed(Status reason);

    /** Another participant is ahead. */
    default void queued() {}

    /** A read has found nobody ahead. */
    default void foundFree() {}

    /** A member has answered the regular read of a waiting claim. */
    default void memberAnswered() {}

    /** A step has failed, and will be repeated. */
    default void retrying(Status reason) {}

    /** Whether it may take over another claim's lease and key. {@link #leased} does not tell of that. */
    default boolean takesAnyPlace() {
        return false;
    }

    /** A lease has been granted for this claim. */
    default void leased(RenewedLease lease) {}
}
