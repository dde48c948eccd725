package dev.quoin.proxy.grpc.watch;

import dev.quoin.api.memory.Charge;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins the fragments of one stream. A response above a sixteenth of the memory budget is handed on in parts of whole revisions,
 * so that a large catch-up is never held at once. A member sends the fragments of a response one after the other.
 */
final class Fragments {
    private final Charge memory;
    private final List<Event> held = new ArrayList<>();
    private long watchId;

    Fragments(Charge memory) {
        this.memory = memory;
    }

    /** Returns the response with the events that are handed on now, and keeps the others. */
    WatchResponse add(WatchResponse response) {
        if (response.getWatchId() != watchId && !held.isEmpty()) {
            clear();
        }
        watchId = response.getWatchId();
        if (held.isEmpty() && !response.getFragment()) {
            return response;
        }
        held.addAll(response.getEventsList());
        int whole = response.getFragment() && heldBytes() <= memory.budget().limit() / 16 ? 0 : held.size();
        while (response.getFragment()
                && whole > 0
                && held.get(whole - 1).getKv().getModRevision() == revision()) {
            whole--;
        }
        List<Event> complete = held.subList(0, whole);
        WatchResponse joined = response.toBuilder()
                .clearFragment()
                .clearEvents()
                .addAllEvents(complete)
                .build();
        complete.clear();
        memory.set(2 * heldBytes());
        return joined;
    }

    private long heldBytes() {
        return held.stream().mapToLong(Event::getSerializedSize).sum();
    }

    /** The revision that is not complete. */
    long revision() {
        return held.get(held.size() - 1).getKv().getModRevision();
    }

    /** Whether that revision can never fit into the memory budget. */
    boolean tooLarge() {
        return !memory.couldHold(0);
    }

    void clear() {
        held.clear();
        memory.set(0);
    }
}
