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
import java.util.List;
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
 */
final class KeyCache implements JWKSource<SecurityContext> {
    static final long REFRESH_NANOS = MINUTES.toNanos(5);
    static final long PAUSE_NANOS = SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(KeyCache.class);
    private static final long WAIT_NANOS_MAX = SECONDS.toNanos(3);

    private final String issuer;
    private final Callable<JWKSet> fetcher;
    private final Executor background;
    private final Clock clock;
    private volatile JWKSet keys = new JWKSet();

    /** Why the last fetch failed, or null. */
    private volatile @Nullable String problem;

    /** The latest fetch. Guarded by this. */
    private @Nullable Fetch fetch;

    private record Fetch(long startNanos, CountDownLatch ended) {}

    KeyCache(String issuer, Callable<JWKSet> fetcher, Executor background, Clock clock) {
        this.issuer = issuer;
        this.fetcher = fetcher;
        this.background = background;
        this.clock = clock;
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
            if (!latest.ended.await(patience, NANOSECONDS) || problem != null) {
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
        if (latest != null && (latest.ended.getCount() > 0 || clock.nanos() - latest.startNanos < nanos)) {
            return latest;
        }
        Fetch next = new Fetch(clock.nanos(), new CountDownLatch(1));
        fetch = next;
        background.execute(() -> fetch(next.ended));
        return next;
    }

    private void fetch(CountDownLatch ended) {
        try {
            JWKSet fetched = fetcher.call();
            if (problem != null || !fetched.equals(keys)) {
                LOG.atInfo()
                        .addKeyValue("issuer", issuer)
                        .addKeyValue("keys", fetched.size())
                        .log("fetched the keys of an OIDC issuer");
            }
            keys = fetched;
            problem = null;
        } catch (Exception e) {
            if (!e.toString().equals(problem)) {
                LOG.atWarn()
                        .addKeyValue("issuer", issuer)
                        .addKeyValue("error", e.toString())
                        .log("failed to fetch the keys of an OIDC issuer; keeping the current ones");
            }
            problem = e.toString();
        } finally {
            ended.countDown();
        }
    }
}
