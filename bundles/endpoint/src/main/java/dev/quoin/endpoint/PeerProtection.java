package dev.quoin.endpoint;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peertls.PeerTlsPolicy.Mode;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.common.datadir.TlsOnlyMarker;
import dev.quoin.endpoint.tls.PeerCredentials;
import dev.quoin.endpoint.tls.TlsFilesException;
import dev.quoin.gocompat.x509.PeerCa;
import dev.quoin.os.FailureText;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what {@code --peer-ca-key-file} demands of the connections to and from other members, and ends those that no
 * longer comply. Thread-safe.
 *
 * <p>A new member requires TLS from its first byte. One that ran without the file also speaks plain text, until it serves
 * and all other members have shown a certificate. {@link TlsOnlyMarker} then keeps that over restarts. Nothing that arrives
 * at a port leads back while the flag is set.
 */
final class PeerProtection implements StatusSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerProtection.class);
    private static final long CHECK_MILLIS = 500;
    private static final String FLAG_IS_GONE = "this member has used --peer-ca-key-file, and now lacks it, so members"
            + " that have the file may refuse it; set it again, unless the cluster is giving the file up";

    private record Sources(Path file, Path clientAuthorities, Path dataDir) {}

    private static final class Connection {
        final @Nullable SSLSession session;
        final CompletableFuture<Void> end;

        /** The CAs that last vouched for the session. */
        volatile @Nullable PeerCa verifiedBy;

        Connection(@Nullable SSLSession session, CompletableFuture<Void> end) {
            this.end = end;
            this.session = session;
        }
    }

    /** Starts its thread on first use, so a member without a peer CA has none. */
    private final ScheduledExecutorService timer =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("endpoint-peer-ca", true));

    /** The open connections, whose number the listener and the transport limit. */
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    private volatile Mode mode = Mode.BY_SCHEME;
    private volatile List<MemberUrl> listening = List.of();
    private volatile List<MemberUrl> advertised = List.of();

    /** Null until the member serves with these settings. */
    private volatile @Nullable List<MemberUrl> plainMembers;

    private @Nullable Sources sources;
    private @Nullable PeerCredentials credentials;
    private @Nullable Future<?> checks;
    private boolean marked;
    private String markerFailure = "";

    synchronized void configure(EndpointSettings settings) {
        listening = settings.peer();
        Sources next =
                new Sources(settings.peerCaKeyFile(), settings.clientTls().trusted(), settings.memberDataDir());
        if (next.equals(sources)) {
            return;
        }
        sources = next;
        credentials = null;
        plainMembers = null;
        markerFailure = "";
        TlsOnlyMarker marker = new TlsOnlyMarker(next.dataDir);
        marked = marker.exists();
        if (!settings.hasPeerCa()) {
            mode = Mode.BY_SCHEME;
            if (marked) {
                LOG.warn(FLAG_IS_GONE);
            }
        } else {
            mode = marked || marker.memberIsNew() ? Mode.REQUIRED : Mode.PREFERRED;
            LOG.atInfo()
                    .addKeyValue(
                            "plain-text",
                            mode == Mode.REQUIRED ? "refused" : "accepted until all members have the file")
                    .log("protecting the peer port with --peer-ca-key-file");
            updateMarker(marker);
        }
        if (checks == null && (marked || settings.hasPeerCa()) && !timer.isShutdown()) {
            checks = timer.scheduleWithFixedDelay(this::check, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    ScheduledExecutorService timer() {
        return timer;
    }

    Mode mode() {
        return mode;
    }

    /** The member's certificates. Reads the file if that has not succeeded yet. */
    synchronized PeerCredentials credentials() throws TlsFilesException {
        if (sources == null || mode == Mode.BY_SCHEME) {
            throw new TlsFilesException("--peer-ca-key-file is being changed");
        }
        if (credentials == null) {
            credentials =
                    new PeerCredentials(sources.file, sources.clientAuthorities, this::hosts, InstantSource.system());
        }
        return credentials;
    }

    private List<String> hosts() {
        return Stream.concat(advertised.stream(), listening.stream())
                .filter(url -> !url.isFile())
                .map(MemberUrl::host)
                .filter(host -> !Set.of("", "0.0.0.0", "::").contains(host))
                .distinct()
                .sorted()
                .toList();
    }

    void advertise(List<MemberUrl> urls) {
        advertised = List.copyOf(urls);
    }

    void reportPlainMembers(List<MemberUrl> urls) {
        plainMembers = List.copyOf(urls);
    }

    /** See {@link dev.quoin.api.peertls.PeerTlsPolicy#supervise}. */
    void supervise(@Nullable SSLSession session, CompletableFuture<Void> end) {
        Connection connection = new Connection(session, end);
        connections.add(connection);
        var unused = end.thenRun(() -> connections.remove(connection));
        if (session == null && mode == Mode.REQUIRED) {
            end.complete(null);
        }
    }

    /** Runs twice a second. */
    private synchronized void check() {
        if (sources == null) {
            return;
        }
        List<MemberUrl> plain = plainMembers;
        if (mode == Mode.PREFERRED && plain != null && plain.isEmpty()) {
            mode = Mode.REQUIRED;
            LOG.info("all members use --peer-ca-key-file; refusing plain text on the peer port from now on");
        }
        updateMarker(new TlsOnlyMarker(sources.dataDir));
        PeerCredentials own = credentials;
        if (own == null) {
            return;
        }
        PeerCa authorities = own.authorities();
        for (Connection connection : connections) {
            SSLSession session = connection.session;
            boolean allowed = session == null
                    ? mode != Mode.REQUIRED
                    : authorities.equals(connection.verifiedBy) || own.trusts(session);
            if (allowed) {
                connection.verifiedBy = authorities;
            } else {
                connection.end.complete(null);
            }
        }
    }

    /**
     * A member that has merely lost its flag gets no answer from the others, and so keeps its marker. One that serves without
     * the flag is in a cluster that has given the file up, and may later take it up again by a rolling update.
     */
    private void updateMarker(TlsOnlyMarker marker) {
        try {
            if (mode == Mode.REQUIRED && !marked) {
                marker.write();
                marked = true;
            } else if (mode == Mode.BY_SCHEME && marked && plainMembers != null) {
                marker.delete();
                marked = false;
            }
            markerFailure = "";
        } catch (IOException e) {
            markerFailure = "cannot update " + marker.path() + ", which keeps the peer port closed over a restart: "
                    + FailureText.of(e);
        }
    }

    @Override
    public synchronized Map<String, Map<String, String>> sections() {
        if (credentials == null) {
            return Map.of();
        }
        return Map.of(
                "peer-ca",
                Map.of(
                        "authorities",
                        credentials.authorities().ids().stream().sorted().collect(Collectors.joining(",")),
                        "plain-text",
                        mode == Mode.REQUIRED ? "refused" : "accepted"));
    }

    @Override
    public synchronized List<Problem> problems() {
        return weaknesses().stream().map(Problem.Code.PEER_PROTECTION::with).toList();
    }

    private List<String> weaknesses() {
        List<MemberUrl> plain = plainMembers;
        if (mode == Mode.PREFERRED && plain != null && !plain.isEmpty()) {
            return List.of("the peer port is still open to plain text, because these members are down or lack this"
                    + " --peer-ca-key-file: "
                    + plain.stream().map(MemberUrl::toString).collect(Collectors.joining(", "))
                    + "; start them with the file, or remove them");
        }
        if (mode == Mode.BY_SCHEME && marked && plain == null) {
            return List.of(FLAG_IS_GONE);
        }
        return markerFailure.isEmpty() ? List.of() : List.of(markerFailure);
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
    }
}
