package dev.quoin.peer.stream;

import dev.quoin.gocompat.pem.TlsAlerts;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether another member is reachable, judged by the last stream or request. Thread-safe. */
public final class PeerStatus {
    private static final Logger LOG = LoggerFactory.getLogger(PeerStatus.class);

    private final String id;
    private final LongSupplier nanos;
    private final PeerMeters meters;
    private volatile long since;
    private boolean stopped;
    private boolean refusalLogged;

    public PeerStatus(long id, LongSupplier nanos, PeerMeters meters) {
        this.id = Long.toHexString(id);
        this.nanos = nanos;
        this.meters = meters;
    }

    /** The clock's nanoseconds at which the member became reachable; 0 while it is unreachable. */
    public long activeSince() {
        return since;
    }

    boolean isActive() {
        return since != 0;
    }

    public synchronized void activate() {
        if (since == 0 && !stopped) {
            LOG.atInfo().addKeyValue("peer-id", id).log("peer became active");
            long now = nanos.getAsLong();
            since = now == 0 ? 1 : now;
            refusalLogged = false;
            meters.activated();
        }
    }

    /** Marks the member unreachable, because {@code action} failed on the stream or pipeline {@code source}. */
    public synchronized void deactivate(String source, String action, String reason) {
        String error = "failed to " + action + " " + id + " on " + source + " (" + reason + ")";
        if (since == 0 && !refusalLogged && reason.contains(TlsAlerts.REMOTE_ERROR)) {
            refusalLogged = true;
            LOG.atWarn()
                    .addKeyValue("peer-id", id)
                    .addKeyValue("error", error)
                    .log("peer refused this member's TLS handshake");
        }
        if (since == 0) {
            LOG.atDebug().addKeyValue("peer-id", id).addKeyValue("error", error).log("peer deactivated again");
            return;
        }
        LOG.atWarn()
                .addKeyValue("peer-id", id)
                .addKeyValue("error", error)
                .log("peer became inactive (message send to peer failed)");
        since = 0;
        meters.deactivated();
    }

    /** Marks the member unreachable for good, because its connections are being closed. */
    public synchronized void stop() {
        stopped = true;
        if (since != 0) {
            since = 0;
            meters.deactivated();
        }
    }
}
