package dev.quoin.api.mvcc;

/**
 * The state of a lease at one point in time.
 *
 * @param id the lease ID
 * @param ttlSeconds the granted time to live
 * @param remainingSeconds the time left, rounded down; it is negative after expiry, and -1 if the {@link Lessor} is not
 *     the primary
 */
public record Lease(long id, long ttlSeconds, long remainingSeconds) {}
