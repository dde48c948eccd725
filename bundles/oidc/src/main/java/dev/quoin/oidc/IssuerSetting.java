package dev.quoin.oidc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last usable value of {@code --oidc-issuers} in force. Until there has been one, the member is not ready. Thread-safe.
 *
 * <p>A value is judged by its text, the files that it names, and the discovery documents that arrive within a few seconds. An issuer
 * that fails or hangs does not make it unusable, since all members depend on the issuer.
 *
 * <p>A value is unusable if it is malformed, if its {@code ca-file} or {@code token-file} is unusable, or if the
 * discovery document names another issuer or a {@code jwks_uri} without TLS. The previous value then stays until the
 * files or the document are corrected, or until the process or the bundle restarts. The wait for a new issuer's first
 * answer is five seconds.
 */
final class IssuerSetting implements StatusSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(IssuerSetting.class);
    private static final long FIRST_ANSWER_NANOS_MAX = SECONDS.toNanos(5);
    private static final long ANSWER_POLL_MILLIS = 50;
    private static final long RETRY_MILLIS = 1_000;

    /** The authenticator of the latest value that could be parsed. It fetches keys also while it is not in force. */
    private record Candidate(List<IssuerOptions> entries, OidcAuthenticator authenticator, long startNanos) {}

    /** Receives the effects of the setting, one call at a time. */
    interface Listener {
        /** Replaces the authenticator; null means that there are no issuers. */
        void use(@Nullable Authenticator authenticator);

        /** Receives why the member is not ready, or the empty string. */
        void notReady(String reason);
    }

    private final Clock clock;
    private final Meters meters;
    private final Listener listener;
    private final ScheduledExecutorService retries =
            Executors.newSingleThreadScheduledExecutor(OidcAuthenticator::newThread);
    private volatile @Nullable OidcAuthenticator authenticator;
    private volatile String error = "";

    // Guarded by this.
    private @Nullable Candidate candidate;
    private String unready = "";
    private @Nullable String wanted;
    private boolean hadUsableValue;
    private boolean retryScheduled;

    IssuerSetting(Clock clock, Meters meters, Listener listener) {
        this.clock = clock;
        this.meters = meters;
        this.listener = listener;
    }

    /** Applies a value once it is usable. One that depends on a file or an issuer is judged again until then. It does not wait. */
    synchronized void update(String text) {
        if (retries.isShutdown()) {
            return;
        }
        wanted = text;
        try {
            if (!apply(IssuerOptions.parse(text))) {
                retryAfter(ANSWER_POLL_MILLIS);
            }
            report("");
        } catch (IllegalArgumentException | IOException e) {
            report("invalid --oidc-issuers" + (hadUsableValue ? " (the previous value stays in force): " : ": ")
                    + e.getMessage());
            if (e instanceof IOException) {
                retryAfter(RETRY_MILLIS);
            }
        }
    }

    private void retryAfter(long millis) {
        if (!retryScheduled) {
            retryScheduled = true;
            var unused = retries.schedule(this::retry, millis, MILLISECONDS);
        }
    }

    private synchronized void retry() {
        retryScheduled = false;
        if (wanted != null) {
            update(wanted);
        }
    }

    /** Returns false while an issuer's first answer is awaited, and throws if the value is unusable. */
    private boolean apply(List<IssuerOptions> entries) throws IOException {
        Candidate next = propose(entries);
        OidcAuthenticator proposed = next == null ? null : next.authenticator();
        if (!hadUsableValue) {
            // There is no earlier value to keep, and one issuer's problem must not lock out the others.
            use(proposed);
        }
        if (next != null && !(hadUsableValue && Objects.equals(proposed, authenticator)) && !judge(next)) {
            return false;
        }
        use(proposed);
        hadUsableValue = true;
        return true;
    }

    private boolean judge(Candidate next) throws IOException {
        for (IssuerOptions entry : next.entries()) {
            try {
                new KeyFetcher(entry, KeyFetcher.IDLE_TIMEOUT).checkFiles();
            } catch (IOException e) {
                throw new IOException(
                        "cannot use the ca-file or token-file of " + entry.url() + ": " + e.getMessage(), e);
            }
        }
        // This is read first, so that an answer which arrives in between is not missed.
        boolean answered = !next.authenticator().awaitsFirstAnswer();
        Optional<String> contradiction = next.authenticator().contradiction();
        if (contradiction.isPresent()) {
            throw new IOException(contradiction.get());
        }
        return answered || clock.nanos() - next.startNanos() >= FIRST_ANSWER_NANOS_MAX;
    }

    /** Returns the candidate for the entries, or null if there are none. */
    private @Nullable Candidate propose(List<IssuerOptions> entries) {
        Candidate earlier = candidate;
        OidcAuthenticator current = authenticator;
        if (earlier != null && earlier.entries().equals(entries)) {
            return earlier;
        }
        if (earlier != null && !earlier.authenticator().equals(current)) {
            earlier.authenticator().close();
        }
        candidate = null;
        if (!entries.isEmpty()) {
            OidcAuthenticator next = new OidcAuthenticator(entries, clock, meters, KeyFetcher.IDLE_TIMEOUT);
            if (current != null) {
                next.inheritKeys(current);
            }
            next.start();
            candidate = new Candidate(entries, next, clock.nanos());
        }
        return candidate;
    }

    private void use(@Nullable OidcAuthenticator next) {
        OidcAuthenticator earlier = authenticator;
        if (!Objects.equals(next, earlier)) {
            authenticator = next;
            listener.use(next);
            if (earlier != null) {
                earlier.close();
            }
        }
    }

    private void report(String found) {
        if (!found.isEmpty() && !found.equals(error)) {
            LOG.error("{}", found);
        }
        error = found;
        String reason = "";
        if (!hadUsableValue) {
            reason = found.isEmpty() ? "waiting for the first answer of an OIDC issuer" : found;
        }
        if (!reason.equals(unready)) {
            unready = reason;
            listener.notReady(reason);
        }
    }

    /** Returns a sentence for each issuer whose last fetch failed. It does not block. */
    List<String> failingIssuers() {
        OidcAuthenticator current = authenticator;
        return current == null ? List.of() : current.problems();
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(Stream.of(error).filter(text -> !text.isEmpty()), failingIssuers().stream())
                .map(Problem.Code.AUTHENTICATORS::with)
                .toList();
    }

    @Override
    public synchronized void close() {
        retries.shutdownNow();
        propose(List.of());
        use(null);
    }
}
