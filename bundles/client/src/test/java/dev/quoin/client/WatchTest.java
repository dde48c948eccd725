package dev.quoin.client;

import static dev.quoin.client.ScriptedMember.at;
import static dev.quoin.client.ScriptedMember.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WatchTest {
    private static final long CREATED_AT = 10;

    private final ScriptedMember member = new ScriptedMember();
    private final Client client = member.client().build();
    private final List<WatchResponse> received = new ArrayList<>();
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
        assertThat(received).containsExactly(events(11, "a", "b", "c", "d"), events(12, "e"));
    }

    @Test
    void asksAgainForARevisionWhoseLastFragmentWasLost() throws Exception {
        open(0);
        stream.send(events(11, "a"));
        stream.send(fragment(12, "b"));
        assertThat(resume()).isEqualTo(12);
        stream.send(fragment(12, "b"));
        stream.send(events(12, "c"));
        assertThat(received).containsExactly(events(11, "a"), events(12, "b", "c"));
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
        stream.send(progress);
        assertThat(received).containsExactly(progress);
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
        assertThat(received).containsExactly(canceled);
        assertThat(failure(watch.done())).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(stream.cancelled).isTrue();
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
                assertThat(watch.done()).isNotDone();
                Await.until("the end of the stream", () -> stream.cancelled);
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
    void aListenersExceptionFailsTheWatch() throws Exception {
        watch = client.watch(Keys.watchOfPrefix(Keys.of("")).build(), response -> {
            throw Status.DATA_LOSS.asRuntimeException();
        });
        accept();
        assertThat(failure(watch.done())).isEqualTo(Status.Code.DATA_LOSS);
    }

    @Test
    void closingTheClientEndsTheWatch() throws Exception {
        open(0);
        client.close();
        stream.send(events(11, "late"));
        assertThat(watch.done()).isCompleted();
        assertThat(stream.cancelled).isTrue();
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

    private void open(long start) throws InterruptedException {
        watch = client.watch(
                Keys.watchOfPrefix(Keys.of(""))
                        .setStartRevision(start)
                        .setFragment(true)
                        .build(),
                received::add);
        accept();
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
