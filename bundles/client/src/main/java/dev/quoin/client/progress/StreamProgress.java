package dev.quoin.client.progress;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * What a watch stream has shown of its member's progress. Behind a balancer by call, the probes of a connection pass on other
 * members, and so say nothing about this one. No watcher's position depends on it.
 *
 * <p>Two requests tell the revision of the stream's member. A watcher's creation is always answered, but it is refused and audited
 * once the stream's token has expired. A progress request needs no permission, but healthy servers and proxies may ignore it.
 *
 * <p>The stream's owner reads the store's revision every 5 s. If that is newer than what the stream has shown, it asks
 * the stream's own member for its revision. If the stream stays behind for 10 s without advancing, the owner opens it
 * again, and its watches resume without a gap.
 */
public final class StreamProgress extends ClientStreamTracer.Factory {
    /** What a check has found. */
    public enum State {
        CURRENT,
        /** The stream's owner sends a {@link StreamProgress#probe}, unless a creation is unanswered already. */
        BEHIND,
        /** The stream's owner ends it, and resumes its watchers on a new one. */
        STALLED
    }

    /** A healthy follower may answer the first probe just before it applies the revision. */
    private static final int PROBES_MAX = 2;

    /** More than a response without events has. */
    public static final int LARGE_PART_BYTES = 256;

    private long memberId;
    private long revision;
    private int checksBehind;
    private volatile boolean advanced;

    private boolean mayBeRefused;
    private boolean progressUnanswered;

    /** The member has ignored a progress request and refused a watcher, so nothing more can be learnt. */
    private boolean uncheckable;

    public StreamProgress(boolean hasToken) {
        mayBeRefused = hasToken;
    }

    /** Returns whether the response may be the answer to a probe's progress request, and so older than the owner's own request. */
    public boolean received(WatchResponse response) {
        ResponseHeader header = response.getHeader();
        if (header.getMemberId() != 0) {
            memberId = header.getMemberId();
        }
        // A proxy may answer without a revision, which is no evidence of a stall.
        if (response.getEventsCount() > 0 || header.getRevision() > revision || header.getRevision() == 0) {
            advanced = true;
        }
        revision = Math.max(revision, header.getRevision());
        boolean answersProbe =
                progressUnanswered && response.getWatchId() == -1 && !response.getCreated() && !response.getCanceled();
        if (answersProbe) {
            progressUnanswered = false;
            uncheckable = false;
        }
        return answersProbe;
    }

    /** Notes that the member has refused the watcher of a probe. */
    public void refused() {
        mayBeRefused = true;
        uncheckable = progressUnanswered;
    }

    /** Takes a linearizable read. A stream has stalled if several in a row have found it behind since it last advanced. */
    public State check(ResponseHeader read) {
        if (uncheckable || read.getMemberId() == memberId || read.getRevision() <= revision) {
            checksBehind = 0;
        } else {
            checksBehind = advanced ? 1 : checksBehind + 1;
        }
        advanced = false;
        if (checksBehind == 0) {
            return State.CURRENT;
        }
        return checksBehind > PROBES_MAX ? State.STALLED : State.BEHIND;
    }

    /** Returns a progress request, or the creation of a watcher, which the stream's owner cancels at once. */
    public WatchRequest probe(ByteString readableKey, ResponseHeader read) {
        if (mayBeRefused && !progressUnanswered) {
            progressUnanswered = true;
            return WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build();
        }
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(readableKey)
                        .setStartRevision(read.getRevision() + 1)
                        .addFilters(WatchCreateRequest.FilterType.NOPUT)
                        .addFilters(WatchCreateRequest.FilterType.NODELETE))
                .build();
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
