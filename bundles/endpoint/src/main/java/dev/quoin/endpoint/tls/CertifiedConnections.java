package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.x509.ChainVerifier;
import io.netty.channel.Channel;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the open connections on which the other side's certificate has been revoked, or its CA is no longer trusted. It looks at
 * the files only while there are such connections. Thread-safe.
 *
 * <p>A change counts once two looks in a row have found it, so that a CA file which is being written closes nothing. A certificate
 * that has merely expired keeps its connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
public final class CertifiedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(CertifiedConnections.class);
    private static final long LOOK_MILLIS = 500;

    /** Longer than a connection can take from its first use of the CAs to its admission. */
    private static final long ADMISSION_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    private record Admitted(
            SSLSession session,
            Instant at,
            String remote,
            ScheduledExecutorService loop,
            CompletableFuture<Void> end) {}

    private record Files(List<X509Certificate> authorities, Revocations revoked) {}

    private final Supplier<CertificateTrust> trust;
    private final ClientCertificates clients;
    private final String usage;
    private final Set<Admitted> open = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile Files seen;
    private volatile Files enforced;
    private volatile long enforcedAtNanos = System.nanoTime() - ADMISSION_NANOS_MAX;

    /** @param usage the extended key usage that the other side needs */
    CertifiedConnections(Supplier<CertificateTrust> trust, ClientCertificates clients, String usage) {
        this.usage = usage;
        this.trust = trust;
        this.clients = clients;
        this.seen = read();
        this.enforced = seen;
    }

    /** Adds a connection that a listener has admitted, unless its client has shown no certificate. */
    public void add(Channel channel, SSLSession session) {
        if (ClientCertificates.chain(session).isEmpty()) {
            return;
        }
        CompletableFuture<Void> end = new CompletableFuture<>();
        end.thenRun(() -> {
            if (channel.isOpen()) {
                // From the head of the pipeline, because HTTP/2's handler would first let the open streams finish.
                channel.pipeline().firstContext().close();
            }
        });
        channel.closeFuture().addListener(closed -> end.complete(null));
        add(session, RemoteAddress.text(channel.remoteAddress()), channel.eventLoop(), end);
    }

    /** Completes {@code end} when the certificate is no longer accepted, which may be at once. The checks run on {@code loop}. */
    void add(SSLSession session, String remote, ScheduledExecutorService loop, CompletableFuture<Void> end) {
        Admitted admitted = new Admitted(session, Instant.now(), remote, loop, end);
        open.add(admitted);
        end.thenRun(() -> open.remove(admitted));
        // Its handshake may have begun with the CAs from before the last change, and has not read the revocation list.
        if (System.nanoTime() - enforcedAtNanos < ADMISSION_NANOS_MAX || clients.refusal(session) != null) {
            check(admitted);
        }
        keepLooking(loop);
    }

    private void keepLooking(ScheduledExecutorService loop) {
        if (!open.isEmpty() && looking.compareAndSet(false, true)) {
            try {
                loop.schedule(() -> look(loop), LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                looking.set(false);
            }
        }
    }

    private void look(ScheduledExecutorService loop) {
        try {
            Files now = read();
            if (now.equals(seen) && !now.equals(enforced)) {
                enforced = now;
                enforcedAtNanos = System.nanoTime();
                open.forEach(admitted -> admitted.loop().execute(() -> check(admitted)));
            }
            seen = now;
        } finally {
            looking.set(false);
            keepLooking(loop);
        }
    }

    private Files read() {
        return new Files(List.of(trust.get().getAcceptedIssuers()), clients.revoked());
    }

    private void check(Admitted admitted) {
        String revoked = clients.refusal(admitted.session());
        String reason = revoked != null ? revoked : distrust(admitted);
        if (reason != null) {
            LOG.atWarn()
                    .addKeyValue("remote-addr", admitted.remote())
                    .addKeyValue("common-name", ClientCertificates.commonName(admitted.session()))
                    .addKeyValue("error", reason)
                    .log("closed a connection whose certificate is no longer accepted");
            admitted.end().complete(null);
        }
    }

    /** Why the certificate leads to no trusted CA, neither now nor as of its admission, or null. */
    private @Nullable String distrust(Admitted admitted) {
        List<X509Certificate> chain = ClientCertificates.chain(admitted.session());
        CertificateTrust current = trust.get();
        String reason = null;
        for (Instant at : List.of(admitted.at(), Instant.now())) {
            try {
                ChainVerifier.verify(chain, List.of(current.getAcceptedIssuers()), usage, at);
                return null;
            } catch (CertificateException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        return reason;
    }
}
