package dev.quoin.peer.stream;

import dev.quoin.peer.wire.StreamType;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Detects that a member's process has ended: both streams from it are down, each has since been refused a connection at
 * every one of its URLs, and it has closed the streams that it reads. A timeout proves nothing, since it may be a network
 * fault. Nor do refusals alone: behind a firewall that rejects connections, a member works through those that it opens.
 * Confined to one event loop.
 */
public final class Absence {

    private final BooleanSupplier reading;
    private final Runnable departed;
    private final Map<StreamType, Integer> refusals = new EnumMap<>(StreamType.class);

    /**
     * @param reading whether the member has a connection open on which it reads a stream from this one
     * @param departed runs on every refused connection while the member's process is considered ended
     */
    public Absence(BooleanSupplier reading, Runnable departed) {
        this.reading = reading;
        this.departed = departed;
    }

    /** Records a failed connection attempt. {@code urls} is the number of the member's URLs. */
    void failed(StreamType type, boolean refused, int urls) {
        if (!refused) {
            refusals.remove(type);
            return;
        }
        refusals.merge(type, 1, Integer::sum);
        boolean everywhere = refusals.size() == StreamType.values().length
                && refusals.values().stream().allMatch(count -> count >= urls);
        if (everywhere && !reading.getAsBoolean()) {
            departed.run();
        }
    }

    void connected(StreamType type) {
        refusals.remove(type);
    }
}
