package dev.quoin.proxy.grpc.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import org.jspecify.annotations.Nullable;

/** The responses that a feed has got from the cluster during its pause, merged into one. */
final class HeldEvents {
    /** Larger responses gain nothing from being merged, and clients accept at most 4 MiB by default. */
    private static final Threshold BYTES_MAX = Threshold.bytes("proxy-held-events", 256 << 10);

    /** The heap of a parsed event beside its keys and values. */
    private static final int EVENT_BYTES = 320;

    private final Charge memory;
    private WatchResponse.@Nullable Builder merged;
    private int responses;
    private long bytes;

    /** @param memory may be shared with other feeds */
    HeldEvents(Charge memory) {
        this.memory = memory;
    }

    int responses() {
        return responses;
    }

    /** Adds a response with the events of whole revisions, or returns false if there is no room for it. */
    boolean tryAdd(WatchResponse response) {
        long more = response.getSerializedSize() + (long) response.getEventsCount() * EVENT_BYTES;
        if (bytes + more > BYTES_MAX.get() || !memory.tryAdd(more)) {
            return false;
        }
        responses++;
        bytes += more;
        merged = merged == null
                ? response.toBuilder()
                : merged.setHeader(response.getHeader()).addAllEvents(response.getEventsList());
        return true;
    }

    /** Removes all events and returns them under the last header, or returns null if there are none. */
    @Nullable
    WatchResponse take() {
        if (merged == null) {
            return null;
        }
        WatchResponse all = merged.build();
        merged = null;
        memory.add(-bytes);
        responses = 0;
        bytes = 0;
        return all;
    }
}
