package dev.quoin.mvcc.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Events of whole revisions, gathered until there are so many, or they are so large, that a response is full. One revision is
 * never split, so that both bounds may be exceeded by the last one. A revision that takes the batch beyond {@link
 * #HEAP_BYTES_MAX} is left out instead, and has to be read as a {@link #passing stream}. Used by one thread.
 */
public final class EventBatch {
    /** Most heap that events take as objects. */
    static final Threshold HEAP_BYTES_MAX = Threshold.bytes("large-revision", (int) MemoryShare.EVENT_BATCH.bytes());

    /** Heap of an event beside its bytes. */
    private static final int EVENT_BYTES = 160;

    private final int eventsMax;
    private final long bytesMax;
    private final @Nullable Consumer<Event> sink;
    private final List<Event> events = new ArrayList<>();
    private long bytes;

    /** The revision that was left out, with all later ones. */
    private long cutAt = Long.MAX_VALUE;

    /**
     * An empty batch.
     *
     * @param eventsMax events at which it is full
     * @param bytesMax encoded bytes of these at which it is full
     */
    public EventBatch(int eventsMax, long bytesMax) {
        this(eventsMax, bytesMax, null);
    }

    private EventBatch(int eventsMax, long bytesMax, @Nullable Consumer<Event> sink) {
        this.eventsMax = eventsMax;
        this.bytesMax = bytesMax;
        this.sink = sink;
    }

    /** Returns a batch that passes each event to {@code sink} instead of keeping it, and so is never full. */
    static EventBatch passing(Consumer<Event> sink) {
        return new EventBatch(Integer.MAX_VALUE, Long.MAX_VALUE, sink);
    }

    /** Heap that so many events of so many encoded bytes take. */
    static long heapBytes(long events, long bytes) {
        return bytes + events * EVENT_BYTES;
    }

    /** Adds an event. The caller must not begin another revision once the batch is {@link #full}. */
    public void add(Event event) {
        if (sink != null) {
            sink.accept(event);
        } else if (!cut()) {
            events.add(event);
            bytes += event.getSerializedSize();
            if (heapBytes(events.size(), bytes) > HEAP_BYTES_MAX.get()) {
                cutAt = event.getKv().getModRevision();
                events.removeIf(kept -> kept.getKv().getModRevision() == cutAt);
            }
        }
    }

    /** Whether a revision was left out: the rest of it need not be added. */
    public boolean cut() {
        return cutAt != Long.MAX_VALUE;
    }

    /** Whether no further revision is to be added. */
    public boolean full() {
        return events.size() >= eventsMax || bytes >= bytesMax || cut();
    }

    /** The last revision that the batch covers, given the last one that was added. */
    long upTo(long added) {
        return Math.min(added, cutAt - 1);
    }

    public List<Event> events() {
        return events;
    }
}
