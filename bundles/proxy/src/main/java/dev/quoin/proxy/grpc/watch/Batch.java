package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The events of one response from the cluster, encoded once for each way in which watchers ask for them. */
final class Batch {
    /** The options of a watcher that change what it receives. */
    record View(boolean prevKv, boolean noPut, boolean noDelete, boolean fragment) {}

    private record Selection(View view, long from) {}

    final long firstRevision;
    final long lastRevision;
    private final WatchResponse response;
    private final long fragmentBytes;
    private final Map<Selection, List<ByteString>> encoded = new HashMap<>();

    Batch(WatchResponse response, long fragmentBytes) {
        this.response = response;
        this.fragmentBytes = fragmentBytes;
        firstRevision = response.getEvents(0).getKv().getModRevision();
        lastRevision = response.getEvents(response.getEventsCount() - 1).getKv().getModRevision();
    }

    /** Whether all events are of the revision that the member had reached when it sent them. */
    boolean isCurrent() {
        return firstRevision >= response.getHeader().getRevision();
    }

    int bytes() {
        return response.getSerializedSize();
    }

    /** The responses for a watcher: none if it wants no event, and several only if it accepts fragments. */
    List<ByteString> bodies(View view, long from) {
        return encoded.computeIfAbsent(new Selection(view, Math.max(from, firstRevision)), this::encode);
    }

    private List<ByteString> encode(Selection selection) {
        View view = selection.view();
        List<ByteString> bodies = new ArrayList<>(1);
        WatchResponse.Builder part = WatchResponse.newBuilder().setHeader(response.getHeader());
        long bytes = 0;
        for (Event event : response.getEventsList()) {
            boolean filtered = event.getType() == Event.EventType.PUT ? view.noPut() : view.noDelete();
            if (filtered || event.getKv().getModRevision() < selection.from()) {
                continue;
            }
            Event wanted =
                    view.prevKv() ? event : event.toBuilder().clearPrevKv().build();
            if (view.fragment() && bytes > 0 && bytes + wanted.getSerializedSize() >= fragmentBytes) {
                bodies.add(part.setFragment(true).build().toByteString());
                part.clearEvents().clearFragment();
                bytes = 0;
            }
            part.addEvents(wanted);
            bytes += wanted.getSerializedSize();
        }
        if (part.getEventsCount() > 0) {
            bodies.add(part.build().toByteString());
        }
        return bodies;
    }
}
