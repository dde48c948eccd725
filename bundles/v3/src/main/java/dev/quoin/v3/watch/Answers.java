package dev.quoin.v3.watch;

import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import org.jspecify.annotations.Nullable;

/** The responses that begin or end a watcher. */
final class Answers {

    private Answers() {}

    static WatchResponse created(ResponseHeader header, long watchId) {
        return to(header, watchId).setCreated(true).build();
    }

    static WatchResponse refused(ResponseHeader header, @Nullable String reason) {
        return to(header, WatchCall.NO_WATCHER)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason == null ? "" : reason)
                .build();
    }

    static WatchResponse canceled(ResponseHeader header, long watchId, String reason) {
        return to(header, watchId).setCanceled(true).setCancelReason(reason).build();
    }

    /** As in etcd, the header has no revision. */
    static WatchResponse compacted(ResponseHeader header, long watchId, long compactRevision) {
        return to(header.toBuilder().setRevision(0).build(), watchId)
                .setCanceled(true)
                .setCompactRevision(compactRevision)
                .build();
    }

    private static WatchResponse.Builder to(ResponseHeader header, long watchId) {
        return WatchResponse.newBuilder().setHeader(header).setWatchId(watchId);
    }
}
