package dev.quoin.api.mvcc;

import dev.quoin.rpc.mvccpb.Event;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An immutable batch of watch events. A revision is never split across batches. Watchers that receive the same events
 * may share one batch.
 */
@ConsumerType
public interface WatchEvents {

    /** Returns the store's revision when the batch was created, for the header of the watch response. */
    long revision();

    /** Returns the events in order. */
    List<Event> events();

    /**
     * Returns the protobuf encoding of the events as field 11 ({@code events}) of a {@code WatchResponse}. The array is
     * computed on first use and then shared, so the caller must not change it.
     */
    byte[] encoded();
}
