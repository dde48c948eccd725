package dev.quoin.peer;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.common.netty.Gate;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.peer.http.Dialer;
import dev.quoin.peer.http.InjectedDelays;
import dev.quoin.peer.http.PeerLoops;
import dev.quoin.peer.http.PooledRequests;
import dev.quoin.peer.http.TlsSource;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens transports that share one set of threads, which start on first use. Thread-safe. */
final class HttpTransports implements PeerTransports, AutoCloseable {
    private static final int REPORT_MILLIS = 500;

    private final TlsSource tls = new TlsSource();
    private final Clock clock;
    private final Gate gate;
    private final RaftHandler handler;
    private final PooledRequests requests = new PooledRequests(() -> dialers().requests());
    private final InjectedDelays delays = new InjectedDelays();
    private volatile boolean serving;
    private final RelayedMeters meters = new RelayedMeters();
    private @Nullable Dialers dialers;
    private @Nullable HttpTransport open;
    private @Nullable Future<?> reports;
    private boolean closed;

    /** Each has its own threads, so that the lookups and TLS handshakes of a burst of requests delay no Raft message. */
    private record Dialers(Dialer raft, Dialer requests) {}

    /** @param gate the gate that all outgoing peer connections pass */
    HttpTransports(Clock clock, Gate gate) {
        this.clock = clock;
        this.gate = gate;
        this.handler = new RaftHandler(clock);
    }

    RaftHandler handler() {
        return handler;
    }

    void secure(@Nullable PeerTlsPolicy next) {
        tls.set(next);
        scheduleReports();
    }

    @Nullable
    PeerTlsPolicy security() {
        return tls.current();
    }

    void expectKeyFile(boolean expected) {
        tls.expectKeyFile(expected);
        scheduleReports();
    }

    /** Says whether the member serves. Only then does the open transport know all members. */
    void serving(boolean now) {
        serving = now;
        HttpTransport transport;
        synchronized (this) {
            transport = open;
        }
        // Without a peer CA file this is the only report. It tells that the member has given the file up.
        if (transport != null) {
            report(transport);
        }
    }

    /** Only a member with a peer CA file reports regularly, so that the threads of any other still start on first use. */
    private synchronized void scheduleReports() {
        if (reports != null) {
            reports.cancel(false);
            reports = null;
        }
        HttpTransport transport = open;
        if (transport != null && !closed && tls.hasKeyFile()) {
            reports = dialers()
                    .raft()
                    .loops()
                    .loops()
                    .scheduleWithFixedDelay(() -> report(transport), 0, REPORT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Tells the provider of TLS what only the transport knows. */
    private void report(HttpTransport transport) {
        PeerTlsPolicy current = tls.current();
        if (current != null) {
            current.advertise(transport.ownUrls());
            if (serving) {
                transport.plainMembers().ifPresent(current::reportPlainMembers);
            }
        }
    }

    InjectedDelays delays() {
        return delays;
    }

    RelayedMeters meters() {
        return meters;
    }

    @Override
    public synchronized PeerTransport open(LocalPeer local, PeerReceiver receiver) {
        if (open != null) {
            open.close();
        }
        Dialer through = dialers().raft();
        requests.dialTimeout(Dialer.timeoutMillis(local));
        TransportContext context = new TransportContext(through.loops(), through, requests, clock, meters);
        HttpTransport transport = new HttpTransport(local, receiver, context, handler);
        open = transport;
        scheduleReports();
        return transport;
    }

    @Override
    public PeerRequests requests() {
        return requests;
    }

    /** Ends all connections and threads. */
    @Override
    public void close() {
        tls.set(null);
        requests.close();
        Dialers ending;
        synchronized (this) {
            closed = true;
            if (open != null) {
                open.close();
            }
            ending = dialers;
            dialers = null;
        }
        if (ending != null) {
            // Closes the connections explicitly: an event loop that shuts down while busy leaves them open.
            var unused = gate.closeAll();
            ending.requests().loops().close();
            ending.raft().loops().close();
        }
    }

    private synchronized Dialers dialers() {
        if (closed) {
            throw new IllegalStateException("the peer transport is closed");
        }
        if (dialers == null) {
            dialers = new Dialers(dialer(PeerLoops.start()), dialer(PeerLoops.start(1)));
        }
        return dialers;
    }

    private Dialer dialer(PeerLoops loops) {
        return new Dialer(loops, tls, gate, new ProxyRules(System.getenv()), delays);
    }
}
