package dev.quoin.peer;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.peer.http.Dialer;
import dev.quoin.peer.http.PeerLoops;
import dev.quoin.peer.snapshot.SnapshotSender;

/** The threads and services that a transport uses. */
record TransportContext(PeerLoops loops, Dialer dialer, PeerRequests requests, Clock clock, Meters meters) {

    SnapshotSender.SendContext sending() {
        return new SnapshotSender.SendContext(dialer, loops.transfers(), clock);
    }
}
