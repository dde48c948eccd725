package dev.quoin.limits;

import dev.quoin.api.filter.FilteredRequest;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.limits.Refusals.Limit;
import dev.quoin.limits.StoredLimits.OfUser;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rates and watchers of users. It refuses only what a user chose to send; what a client does by itself after an outage is
 * deferred. Any thread.
 *
 * <p>Watchers are created at the user's rate, which they do not share with other requests. Those that exist when a
 * limit is set count, and stay open. A watcher that resumes is admitted up to twice the limit. Beyond that its stream
 * ends with {@code UNAVAILABLE} after 10 s, and the client resumes it again.
 */
final class UserLimits {
    /** After a start or an update, requests that have queued up in the member or in its clients arrive within this time. */
    static final long RECOVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A user's recovery goes on while it has deferred requests, up to this. */
    static final long RECOVERY_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** Its stream reads no cancellations while a watcher waits, so it must not wait for long. */
    static final Duration RESUMPTION_WAIT_MAX = Duration.ofSeconds(10);

    /** Longer than the member's pause before it asks about a deferred request again. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long UNUSED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private static final class Allowance {
        final TokenBucket requests;

        /** Apart from the requests, so that resuming watchers leaves the user its rate. */
        final TokenBucket creations;

        final RateMeter admitted;
        volatile long usedAt;
        volatile long deferredAt;

        Allowance(long perSecond, long now) {
            requests = new TokenBucket(perSecond, now);
            creations = new TokenBucket(perSecond, now);
            admitted = new RateMeter(now);
            usedAt = now;
            deferredAt = now - BACKLOG_NANOS;
        }
    }

    private final Refusals refusals;
    private final LongSupplier nanos;

    /** Of the limited users that have made a request lately. */
    private final Map<String, Allowance> allowances = new ConcurrentHashMap<>();

    private volatile StoredLimits limits = StoredLimits.NONE;
    private volatile @Nullable Long recoveryBegan;

    UserLimits(Refusals refusals, LongSupplier nanos) {
        this.refusals = refusals;
        this.nanos = nanos;
    }

    /** Changed limits are in force at once, so they end a recovery. A user whose rate stays the same keeps its buckets. */
    void enforce(StoredLimits changed) {
        limits = changed;
        recoveryBegan = null;
    }

    StoredLimits limits() {
        return limits;
    }

    /** The member has started, or is being updated: for a while, requests above a rate are deferred instead of refused. */
    void beginRecovery() {
        recoveryBegan = nanos.getAsLong();
    }

    /** To be called regularly. */
    void forgetUnused() {
        long now = nanos.getAsLong();
        allowances.values().removeIf(allowance -> now - allowance.usedAt > UNUSED_NANOS_MAX);
    }

    /** The admitted requests a second of each user that has a limit of its own, or has lately been under the default. */
    SortedMap<String, Double> rates() {
        SortedMap<String, Double> rates = new TreeMap<>();
        limits.users().keySet().forEach(user -> rates.put(user, 0.0));
        if (limits.defaults() != null) {
            allowances.keySet().forEach(user -> rates.put(user, 0.0));
        }
        allowances.forEach((user, allowance) -> rates.replace(user, allowance.admitted.perSecond(nanos.getAsLong())));
        return rates;
    }

    /** Counts the request against its user's rate, unless it is refused or has to wait. Returns whether it has to wait. */
    boolean defers(FilteredRequest request, Duration waited) throws MemberException {
        OfUser max = limits.of(request.user(), request.isRoot());
        if (max == null) {
            return false;
        }
        long now = nanos.getAsLong();
        Allowance allowance = allowance(request.user(), max.requestsPerSecond(), now);
        boolean unlimited = max.requestsPerSecond() == 0;
        if (request.message() instanceof WatchCreateRequest watcher) {
            if (waitsForRoom(request, watcher, max.watchers(), waited)
                    || !(unlimited || allowance.creations.take(now))) {
                return true;
            }
        } else if (!unlimited && !allowance.requests.take(now)) {
            if (waited.isZero() && !recovers(allowance, now)) {
                throw refusals.ofUser(request.user(), Limit.REQUESTS_PER_SECOND, max.requestsPerSecond());
            }
            allowance.deferredAt = now;
            return true;
        }
        allowance.admitted.count(now);
        return false;
    }

    private Allowance allowance(String user, long perSecond, long now) {
        Allowance allowance = allowances.compute(
                user,
                (name, known) -> known != null && known.requests.perSecond() == perSecond
                        ? known
                        : new Allowance(perSecond, now));
        allowance.usedAt = now;
        return allowance;
    }

    private boolean recovers(Allowance allowance, long now) {
        Long began = recoveryBegan;
        return began != null
                && now - began < (now - allowance.deferredAt < BACKLOG_NANOS ? RECOVERY_NANOS_MAX : RECOVERY_NANOS);
    }

    /**
     * A client resumes a watcher with a start revision. The member may still count that watcher on a connection whose loss it has
     * not noticed, or the watcher comes from another member, so such watchers have as much room again and are never canceled.
     */
    private boolean waitsForRoom(FilteredRequest request, WatchCreateRequest watcher, long max, Duration waited)
            throws MemberException {
        boolean resumes = watcher.getStartRevision() > 0;
        if (max == 0 || request.watchers() <= (resumes ? 2 * max : max)) {
            return false;
        } else if (resumes && waited.compareTo(RESUMPTION_WAIT_MAX) < 0) {
            return true;
        }
        MemberException refusal = refusals.ofUser(request.user(), Limit.WATCHERS, max);
        throw resumes ? new MemberException(EtcdError.Code.UNAVAILABLE, refusal.text()) : refusal;
    }
}
