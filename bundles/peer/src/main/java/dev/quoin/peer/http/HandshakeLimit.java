package dev.quoin.peer.http;

/**
 * The number of TLS handshakes that may run at a time with one member. Handshakes are computed on event loops, so many at once would
 * hold up the requests on the open connections, and the Raft streams of the other member. The limit grows while handshakes wait
 * only for the network, and is halved when one has also waited for a processor. Thread-safe.
 */
final class HandshakeLimit {
    static final int INITIAL = 8;
    private static final int MIN = 2;
    private static final int MAX = 256;

    /** TCP takes one round trip, and TLS up to two. */
    private static final int ROUND_TRIPS = 3;

    private static final int COMPUTING_MILLIS = 10;

    private int limit = INITIAL;

    /** The shortest time from a request to its response, or -1 before the first response. */
    private long roundTripMillis = -1;

    synchronized int get() {
        return limit;
    }

    synchronized void answeredAfter(long millis) {
        roundTripMillis = roundTripMillis < 0 ? millis : Math.min(roundTripMillis, millis);
    }

    /** @param needed whether requests wait for a connection; a limit that is not reached does not grow */
    synchronized void connectedAfter(long millis, boolean needed) {
        if (roundTripMillis >= 0 && millis > ROUND_TRIPS * roundTripMillis + COMPUTING_MILLIS) {
            limit = Math.max(MIN, limit / 2);
        } else if (needed) {
            limit = Math.min(limit + 1, MAX);
        }
    }
}
