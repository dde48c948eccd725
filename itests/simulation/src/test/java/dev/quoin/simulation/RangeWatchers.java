package dev.quoin.simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.server.OpenedMember;
import dev.quoin.v3.OpenedServices;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watchers of random parts of a prefix, whose client reads promptly. They must get every event with its previous value, whatever is
 * compacted meanwhile. Their stream is that of the v3 service, or the member's own, which also takes compressed events.
 */
final class RangeWatchers implements WatchListener {
    private static final int WATCHERS_MAX = 6;

    /** A member may give up on watchers after this time on its clock, which may jump. */
    private static final long PROMISED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final World world;
    private final OpenedMember member;
    private final MemberProcess process;
    private final Random random;
    private final MvccStore store;
    private final long begun;
    private final List<WatchSpec> specs = new ArrayList<>();
    private final List<Event> expected = new ArrayList<>();
    private final List<WatchResponse> responses = new ArrayList<>();
    private @Nullable GrpcCall<?, ?> call;
    private Runnable progressRequest = () -> {};
    private Runnable closer = () -> {};

    RangeWatchers(World world, OpenedMember member, MemberProcess process, Random random) {
        this.world = world;
        this.member = member;
        this.process = process;
        this.random = random;
        this.store = member.store();
        this.begun = process.machine().clock().nanos();
    }

    /** Watches parts of the keys that are the prefix and a digit below {@code keys}. Returns false if the member refuses. */
    boolean open(String prefix, int keys) {
        for (int id = 1 + random.nextInt(WATCHERS_MAX); id > 0; id--) {
            int from = random.nextInt(keys);
            specs.add(new WatchSpec(
                    id,
                    copyFromUtf8(prefix + from),
                    copyFromUtf8(prefix + random.nextInt(from + 1, keys + 1)),
                    0,
                    false,
                    false,
                    random.nextBoolean()));
        }
        if (random.nextBoolean()) {
            openCall();
            return true;
        }
        try {
            WatchStream stream = member.watches().open(this, () -> {});
            for (WatchSpec spec : specs) {
                stream.create(spec);
            }
            progressRequest = () -> stream.requestProgress(-1);
            closer = stream::close;
            return true;
        } catch (MemberException e) {
            return false;
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            throw new AssertionError(e);
        }
    }

    private void openCall() {
        GrpcCall<?, ?> opened = new GrpcCall<>(
                requireNonNull(OpenedServices.methods(member.service()).get("Watch")),
                new ScheduledEventLoop(world.scheduler(), process),
                "");
        for (WatchSpec spec : specs) {
            opened.send("create_request { watch_id: %d key: '%s' range_end: '%s' prev_kv: %b }"
                    .formatted(
                            spec.watchId(),
                            spec.key().toStringUtf8(),
                            requireNonNull(spec.end()).toStringUtf8(),
                            spec.previous()));
        }
        call = opened;
        progressRequest = () -> opened.send("progress_request {}");
        closer = opened::cancel;
    }

    void expect(Event event) {
        expected.add(event);
    }

    void requestProgress() {
        progressRequest.run();
    }

    boolean haveAll() {
        return specs.stream().allMatch(spec -> received(spec).equals(expected(spec)));
    }

    /** Checks the events and closes the stream, or returns false if the progress notification has not come yet. */
    boolean checkAndClose() {
        List<WatchResponse> ofStream = responsesTo(-1);
        if (ofStream.isEmpty()) {
            return false;
        }
        closer.run();
        if (ofStream.get(0).getCanceled()) {
            // The member has refused a watcher, as a learner does.
            return true;
        }
        boolean promised =
                store.equals(member.store()) && process.machine().clock().nanos() - begun < PROMISED_NANOS;
        for (WatchSpec spec : specs) {
            boolean canceled = responsesTo(spec.watchId()).stream().anyMatch(WatchResponse::getCanceled);
            boolean good = promised
                    ? !canceled && received(spec).equals(expected(spec))
                    : canceled || keyValues(received(spec)).equals(keyValues(expected(spec)));
            if (!good) {
                throw Violation.WATCH.found("a watcher that was up to date at level "
                        + world.levels().of(process.machine())
                        + (canceled ? " was canceled" : " went on") + " after "
                        + received(spec).size() + " of "
                        + expected(spec).size() + " events, which must have their previous values\n" + received(spec)
                        + "\n" + world);
            }
        }
        return true;
    }

    private static List<KeyValue> keyValues(List<Event> events) {
        return events.stream().map(Event::getKv).toList();
    }

    private List<Event> expected(WatchSpec spec) {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        return expected.stream()
                .filter(event -> order.compare(event.getKv().getKey(), spec.key()) >= 0
                        && order.compare(event.getKv().getKey(), requireNonNull(spec.end())) < 0)
                .map(event -> spec.previous()
                        ? event
                        : event.toBuilder().clearPrevKv().build())
                .toList();
    }

    private List<Event> received(WatchSpec spec) {
        return responsesTo(spec.watchId()).stream()
                .flatMap(response -> response.getEventsList().stream())
                .toList();
    }

    private List<WatchResponse> responsesTo(long watchId) {
        while (call != null && responses.size() < call.responseCount()) {
            responses.add(call.response(responses.size(), WatchResponse.parser()));
        }
        return responses.stream()
                .filter(response -> response.getWatchId() == watchId)
                .toList();
    }

    @Override
    public boolean offer(long watchId, WatchEvents events) {
        if (events instanceof EventPieces) {
            world.tally().count(Fault.EVENTS_IN_PIECES);
        }
        return responses.add(WatchResponse.newBuilder()
                .setWatchId(watchId)
                .addAllEvents(events.events())
                .build());
    }

    @Override
    public void compacted(long watchId, long compactRevision) {
        responses.add(
                WatchResponse.newBuilder().setWatchId(watchId).setCanceled(true).build());
    }

    @Override
    public boolean acceptsPieces() {
        return true;
    }
}
