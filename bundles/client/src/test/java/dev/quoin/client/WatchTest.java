package dev.quoin.client;

import static dev.quoin.client.ScriptedMember.at;
import static dev.quoin.client.ScriptedMember.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class WatchTest {
    private static final long CREATED_AT = 10;

    private final ScriptedMember member = new ScriptedMember();
    private final Client client = member.client().build();
    private final List<WatchResponse> received = new CopyOnWriteArrayList<>();
    private ScriptedMember.Call<WatchRequest, WatchResponse> stream;
    private Watch watch;

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void joinsFragmentsInOrderAndDeliversThemOnce() throws Exception {
        open(0);
        stream.send(fragment(11, "a", "b"));
        stream.send(fragment(11, "c"));
        stream.send(events(11, "d"));
        stream.send(events(12, "e"));
        awaitReceived(events(11, "a", "b", "c", "d"), events(12, "e"));
    }

    @Test
    void asksAgainForARevisionWhoseLastFragmentWasLost() throws Exception {
        open(0);
        stream.send(events(11, "a"));
        stream.send(fragment(12, "b"));
        assertThat(resume()).isEqualTo(12);
        stream.send(fragment(12, "b"));
        stream.send(events(12, "c"));
        awaitReceived(events(11, "a"), events(12, "b", "c"));
    }

    @Test
    void aWatchWithoutEventsResumesJustAfterItsCreation() throws Exception {
        open(0);
        assertThat(resume()).isEqualTo(CREATED_AT + 1);
    }

    @ParameterizedTest
    @CsvSource({"11, -1, 21", "10, -1, 10", "10, 0, 21", "30, 0, 30"})
    void resumesAfterAProgressNotificationOnlyIfThatSkipsNoEvent(long start, long watchId, long next) throws Exception {
        open(start);
        WatchResponse progress =
                WatchResponse.newBuilder().setHeader(at(20)).setWatchId(watchId).build();
        watch.requestProgress();
        stream.send(progress);
        awaitReceived(progress);
        assertThat(resume()).isEqualTo(next);
    }

    @Test
    void aCancellationReachesTheListenerAndFailsTheWatch() throws Exception {
        open(0);
        WatchResponse canceled = WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason("etcdserver: permission denied")
                .build();
        stream.send(canceled);
        awaitReceived(canceled);
        assertThat(failure(watch.done())).isEqualTo(Status.Code.PERMISSION_DENIED);
        Await.until("the end of the stream", () -> stream.cancelled);
    }

    @Test
    void logsInAgainAfterEveryExpiryOfItsToken() throws Exception {
        try (Client user = member.client().credentials("user", "password").build()) {
            watch = user.watch(Keys.watchOfPrefix(Keys.of("")).build(), received::add);
            for (int expiry = 0; expiry < 5; expiry++) {
                member.next(AuthGrpc.getAuthenticateMethod())
                        .answer(AuthenticateResponse.newBuilder()
                                .setToken("token" + expiry)
                                .build());
                accept();
                stream.send(WatchResponse.newBuilder()
                        .setCanceled(true)
                        .setCancelReason("etcdserver: invalid auth token")
                        .build());
                Await.until("the end of the stream", () -> stream.cancelled);
                assertThat(watch.done()).isNotDone();
                stream.end(Status.CANCELLED);
            }
        }
    }

    @Test
    void aRefusedStreamFailsTheWatch() throws Exception {
        open(0);
        stream.end(Status.PERMISSION_DENIED);
        assertThat(failure(watch.done())).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void aListenersErrorFailsTheWatch() throws Exception {
        watch = client.watch(Keys.watchOfPrefix(Keys.of("")).build(), response -> {
            throw new AssertionError(Status.DATA_LOSS.asException());
        });
        accept();
        assertThat(failure(watch.done())).isEqualTo(Status.Code.DATA_LOSS);
    }

    @Test
    void aListenersExceptionThatCannotBePrintedFailsTheWatch() throws Exception {
        watch = client.watch(Keys.watchOfPrefix(Keys.of("")).build(), response -> {
            throw CarelessException.raise();
        });
        var dependent = watch.done().thenRun(() -> {});
        accept();
        assertThat(failure(dependent)).isEqualTo(Status.Code.UNKNOWN);
    }

    @Test
    void closingTheClientEndsTheWatch() throws Exception {
        open(0);
        client.close();
        stream.send(events(11, "late"));
        assertThat(watch.done()).isCompleted();
        Await.until("the end of the stream", () -> stream.cancelled);
        assertThat(received).isEmpty();
    }

    @Test
    void demandsALeaderOnlyIfThereIsAnotherEndpoint() throws Exception {
        open(0);
        assertThat(stream.headers.keys()).doesNotContain("hasleader");
        try (Client two =
                member.client().channels(List.of(member, new ScriptedMember())).build()) {
            watch = two.watch(Keys.watchOfPrefix(Keys.of("")).build(), received::add);
            accept();
            assertThat(stream.headers.keys()).contains("hasleader");
        }
    }

    @ParameterizedTest
    @CsvSource({"9, true", "10, false"})
    void aMemberAtALowerRevisionEndsTheWatchOnlyIfTheClusterConfirmsIt(long confirmed, boolean ends) throws Exception {
        open(0);
        stream.end(Status.UNAVAILABLE);
        stream = member.next(WatchGrpc.getWatchMethod());
        stream.send(created(0).setHeader(at(5)).build());
        var read = member.next(KVGrpc.getRangeMethod());
        assertThat(read.request.getSerializable()).isFalse();
        stream.send(events(11, "newer than the read"));
        read.answer(RangeResponse.newBuilder().setHeader(at(confirmed)).build());
        if (ends) {
            assertThat(failure(watch.done())).isEqualTo(Status.Code.ABORTED);
        } else {
            assertThat(resume()).isEqualTo(12);
        }
    }

    @Test
    void aWatchThatAnOldStreamRefusesTriesANewOne() throws Exception {
        Watch second = joinStream(0);
        var old = stream;
        old.send(created(-1)
                .setCanceled(true)
                .setCancelReason("etcdserver: permission denied")
                .build());
        accept();
        assertThat(second.created()).succeedsWithin(Await.LIMIT);
        client.watch(Keys.watchOfPrefix(Keys.of("third")).build(), response -> {});
        assertThat(stream.later.take().hasCreateRequest()).isTrue();
        old.send(events(11, "a"));
        awaitReceived(events(11, "a"));
    }

    @Test
    void aWatchThatIsClosedDuringItsCreationIsCanceledAtTheServer() throws Exception {
        joinStream(0).close();
        stream.send(created(7).build());
        assertThat(stream.later.take().getCancelRequest().getWatchId()).isEqualTo(7);
    }

    @Test
    void aWatchInTheFutureLeavesTheStreamWhoseProgressItBlocks() throws Exception {
        Watch future = joinStream(1000);
        stream.send(created(1).build());
        future.created().join();
        watch.requestProgress();
        assertThat(stream.later.take().hasProgressRequest()).isTrue();
        member.next(KVGrpc.getRangeMethod())
                .answer(RangeResponse.newBuilder().setHeader(at(20)).build());
        assertThat(stream.later.take().getCancelRequest().getWatchId()).isOne();
        assertThat(stream.later.take().hasProgressRequest()).isTrue();
        assertThat(member.next(WatchGrpc.getWatchMethod())
                        .request
                        .getCreateRequest()
                        .getStartRevision())
                .isEqualTo(1000);
    }

    @Test
    void aMessageThatEndsTheStreamFailsOnlyTheWatchThatCausesItAgain() throws Exception {
        Watch second = joinStream(0);
        stream.end(Status.RESOURCE_EXHAUSTED);
        accept();
        member.next(WatchGrpc.getWatchMethod()).end(Status.RESOURCE_EXHAUSTED);
        assertThat(failure(second.done())).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        stream.send(events(11, "a"));
        awaitReceived(events(11, "a"));
    }

    @ParameterizedTest
    @CsvSource({"1, false", "0, false", "2, true"})
    void aWatchEndsWhenItResumesInAnotherCluster(long cluster, boolean ends) throws Exception {
        open(0);
        WatchResponse first = events(11, "a").toBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(11).setClusterId(1))
                .build();
        stream.send(first);
        stream.end(Status.UNAVAILABLE);
        stream = member.next(WatchGrpc.getWatchMethod());
        stream.send(created(0)
                .setHeader(ResponseHeader.newBuilder().setRevision(100).setClusterId(cluster))
                .build());
        if (ends) {
            assertThat(failure(watch.done())).isEqualTo(Status.Code.ABORTED);
        } else {
            stream.send(events(12, "b"));
            awaitReceived(first, events(12, "b"));
        }
    }

    /** A proxy keeps its clients' streams open through a restore. */
    @Test
    void aWatchWhoseStreamStaysOpenEndsWhenTheRevisionGoesBack() throws Exception {
        client.store.connection.settings.checkInterval = Duration.ofMillis(10);
        open(0);
        for (long revision : List.of(CREATED_AT, CREATED_AT - 1)) {
            var check = member.next(KVGrpc.getRangeMethod());
            assertThat(watch.done()).isNotDone();
            check.answer(RangeResponse.newBuilder().setHeader(at(revision)).build());
        }
        assertThat(failure(watch.done())).isEqualTo(Status.Code.ABORTED);
    }

    @Test
    void theWatchAfterTheFirst32SharesAStream() throws Exception {
        List<BlockingQueue<WatchRequest>> laterRequests = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            open(0);
            laterRequests.add(stream.later);
        }
        client.watch(Keys.watchOfPrefix(Keys.of("")).build(), received::add);
        Await.until(
                "a second watch on a stream",
                () -> laterRequests.stream().flatMap(BlockingQueue::stream).anyMatch(WatchRequest::hasCreateRequest));
    }

    @Test
    void aListenerThatIsSlightlyBehindPausesWhenAllTogetherAreFarBehind() throws Exception {
        client.store.connection.settings.backlogBytes = 10_000;
        CompletableFuture<Void> returns = new CompletableFuture<>();
        try {
            for (String key : List.of("k".repeat(200_000), "small")) {
                client.watch(Keys.watchOfPrefix(Keys.of("")).build(), response -> returns.join());
                accept();
                stream.send(events(11, key));
            }
            stream.send(events(12, "small"));
            Await.until("the pause", () -> stream.cancelled);
        } finally {
            returns.complete(null);
        }
    }

    /** Opens a watch, and returns a second one whose request has arrived on the same stream. */
    private Watch joinStream(long start) throws InterruptedException {
        client.store.connection.settings.watchStreams = 1;
        open(0);
        Watch second = client.watch(
                Keys.watchOfPrefix(Keys.of("second")).setStartRevision(start).build(), response -> {});
        assertThat(stream.later.take().hasCreateRequest()).isTrue();
        return second;
    }

    private static WatchResponse.Builder created(long id) {
        return WatchResponse.newBuilder()
                .setHeader(at(CREATED_AT))
                .setCreated(true)
                .setWatchId(id);
    }

    private void awaitReceived(WatchResponse... expected) {
        Await.until("the responses", () -> received.size() >= expected.length);
        assertThat(received).containsExactly(expected);
    }

    private void open(long start) throws InterruptedException {
        watch = client.watch(
                Keys.watchOfPrefix(Keys.of(""))
                        .setStartRevision(start)
                        .setFragment(true)
                        .build(),
                received::add);
        accept();
        watch.created().join();
        assertThat(received.remove(0).getCreated()).isTrue();
    }

    private void accept() throws InterruptedException {
        stream = member.next(WatchGrpc.getWatchMethod());
        stream.send(WatchResponse.newBuilder()
                .setHeader(at(CREATED_AT))
                .setCreated(true)
                .build());
    }

    /** Cuts the stream, and returns the revision at which the next one starts. */
    private long resume() throws InterruptedException {
        stream.end(Status.UNAVAILABLE);
        accept();
        return stream.request.getCreateRequest().getStartRevision();
    }

    private static WatchResponse fragment(long revision, String... keys) {
        return events(revision, keys).toBuilder().setFragment(true).build();
    }

    private static WatchResponse events(long revision, String... keys) {
        WatchResponse.Builder response = WatchResponse.newBuilder().setHeader(at(100));
        for (String key : keys) {
            response.addEventsBuilder().getKvBuilder().setKey(Keys.of(key)).setModRevision(revision);
        }
        return response.build();
    }
}
