package dev.quoin.oidc;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.SecurityContext;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of one issuer, as last fetched. They stay in use however long the issuer is away. Any thread.
 *
 * <p>Nimbus's caching sources fetch on the caller's thread, so one issuer that hangs would occupy the threads that all issuers share.
 * Here a caller waits only for an unknown key, briefly, and not for an issuer whose last fetch failed.
 *
 * <p>Tokens with unknown key IDs cause at most one fetch in five seconds. A failed fetch is repeated after five
 * seconds, and that delay doubles up to a minute. Meanwhile a token that none of the last keys fits gets
 * {@code UNAVAILABLE}, and {@code quoin_oidc_key_fetch_failures_total} counts the attempts by issuer.
 */
final class KeyCache implements JWKSource<SecurityContext> {
    static final long REFRESH_NANOS = MINUTES.toNanos(5);
    static final long PAUSE_NANOS = SECONDS.toNanos(5);
    static final long RETRY_NANOS_MAX = MINUTES.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(KeyCache.class);
    private static final long WAIT_NANOS_MAX = SECONDS.toNanos(3);

    private final String issuer;
    private final Callable<JWKSet> fetcher;
    private final Executor background;
    private final Clock clock;
    private final Counter failures;
    private volatile JWKSet keys = new JWKSet();

    /** Why the last fetch failed, or null. */
    private volatile @Nullable String problem;

    /** How the issuer last contradicted the setting, or null if it never has. */
    private volatile @Nullable String contradiction;

    /** Whether the last key set that was fetched had no usable key. Tokens are then declined, which also ends their streams. */
    private volatile boolean allWithdrawn;

    /** The delay after the last fetch, which doubles with each failure in a row; 0 after a success. Guarded by this. */
    private long retryNanos;

    /** When the last fetch failed. Guarded by this. */
    private long failedNanos;

    /** The latest fetch. Guarded by this. */
    private @Nullable Fetch fetch;

    private record Fetch(long startNanos, CountDownLatch ended) {}

    KeyCache(String issuer, Callable<JWKSet> fetcher, Executor background, Clock clock, Counter failures) {
        this.failures = failures;
        this.issuer = issuer;
        this.fetcher = fetcher;
        this.background = background;
        this.clock = clock;
    }

    /** Begins with the keys of a cache that this one replaces, in case the issuer is away. Call it before the first fetch. */
    void inherit(KeyCache earlier) {
        keys = earlier.keys;
    }

    /** Returns whether there are neither keys nor a failed fetch yet. */
    boolean awaitsFirstAnswer() {
        return keys.isEmpty() && problem == null;
    }

    /** Returns how the issuer has contradicted the setting, unless its keys are known. */
    Optional<String> contradiction() {
        return Optional.ofNullable(contradiction).filter(any -> keys.isEmpty());
    }

    /** Returns a sentence for the member's status while fetches fail. */
    Optional<String> problem() {
        return Optional.ofNullable(problem)
                .map(reason -> "the keys of the OIDC issuer " + issuer + " cannot be fetched, so "
                        + (keys.isEmpty() ? "none of its tokens is accepted: " : "its last keys stay in use: ")
                        + reason);
    }

    /** Starts a fetch if one is due. Call it every few seconds. */
    void refresh() {
        fetchUnlessYounger(problem == null ? REFRESH_NANOS : PAUSE_NANOS);
    }

    /** @throws KeySourceException if no key matches, and the issuer's current keys are not known */
    @Override
    public List<JWK> get(JWKSelector selector, @Nullable SecurityContext context) throws KeySourceException {
        List<JWK> matching = selector.select(keys);
        if (!matching.isEmpty()) {
            return matching;
        }
        Fetch latest = fetchUnlessYounger(PAUSE_NANOS);
        long patience = problem == null ? latest.startNanos + WAIT_NANOS_MAX - clock.nanos() : 0;
        try {
            if ((!latest.ended.await(patience, NANOSECONDS) || problem != null) && !allWithdrawn) {
                throw new KeySourceException("the keys of " + issuer + " cannot be fetched");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KeySourceException("interrupted", e);
        }
        return selector.select(keys);
    }

    private synchronized Fetch fetchUnlessYounger(long nanos) {
        Fetch latest = fetch;
        boolean backingOff = retryNanos > 0 && clock.nanos() - failedNanos < retryNanos;
        if (latest != null
                && (backingOff || latest.ended.getCount() > 0 || clock.nanos() - latest.startNanos < nanos)) {
            return latest;
        }
        Fetch next = new Fetch(clock.nanos(), new CountDownLatch(1));
        fetch = next;
        background.execute(() -> fetch(next.ended));
        return next;
    }

    private synchronized void recordOutcome(@Nullable String failure) {
        retryNanos = failure == null ? 0 : Math.min(RETRY_NANOS_MAX, Math.max(PAUSE_NANOS, 2 * retryNanos));
        failedNanos = clock.nanos();
        problem = failure;
    }

    private void fetch(CountDownLatch ended) {
        try {
            JWKSet fetched = fetcher.call();
            allWithdrawn = fetched.isEmpty();
            if (allWithdrawn) {
                keys = fetched;
                throw new KeySourceException("the key set has no usable key");
            }
            if (problem != null || !fetched.equals(keys)) {
                LOG.atInfo()
                        .addKeyValue("issuer", issuer)
                        .addKeyValue("keys", fetched.size())
                        .log("fetched the keys of an OIDC issuer");
            }
            keys = fetched;
            recordOutcome(null);
        } catch (Exception | LinkageError e) {
            if (!e.toString().equals(problem)) {
                LOG.atWarn()
                        .addKeyValue("issuer", issuer)
                        .addKeyValue("error", e.toString())
                        .log("failed to fetch the keys of an OIDC issuer");
            }
            if (e instanceof KeyFetcher.WrongIssuerException) {
                contradiction = e.getMessage();
            }
            failures.increment();
            recordOutcome(e.toString());
        } finally {
            ended.countDown();
        }
    }
}
