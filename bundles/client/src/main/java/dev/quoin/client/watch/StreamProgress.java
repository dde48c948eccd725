package dev.quoin.client.watch;

import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * What a watch stream has shown of its member's progress. Behind a balancer by call, the probes of a connection pass on other
 * members, and so say nothing about this one. No watcher's position depends on it.
 */
final class StreamProgress extends ClientStreamTracer.Factory {
    /** More than a response without events has. */
    private static final int LARGE_PART_BYTES = 256;

    private long memberId;
    private long revision;
    private int checksBehind;
    private volatile boolean advanced;

    void received(WatchResponse response) {
        ResponseHeader header = response.getHeader();
        if (header.getMemberId() != 0) {
            memberId = header.getMemberId();
        }
        // A proxy may answer without a revision, which is no evidence of a stall.
        if (response.getEventsCount() > 0 || header.getRevision() > revision || header.getRevision() == 0) {
            advanced = true;
        }
        revision = Math.max(revision, header.getRevision());
    }

    /** Takes a linearizable read, and returns how many in a row have found the stream behind since it last advanced. */
    int countChecksBehind(ResponseHeader read) {
        if (read.getMemberId() == memberId || read.getRevision() <= revision) {
            checksBehind = 0;
        } else {
            checksBehind = advanced ? 1 : checksBehind + 1;
        }
        advanced = false;
        return checksBehind;
    }

    /** On a slow link, a single response can take longer than several checks. */
    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void inboundWireSize(long bytes) {
                if (bytes >= LARGE_PART_BYTES) {
                    advanced = true;
                }
            }
        };
    }
}
