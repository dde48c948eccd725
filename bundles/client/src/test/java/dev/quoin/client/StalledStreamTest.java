package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A balancer by call has given a watch stream to one member, and gives the reads to any. */
@Timeout(60)
@Tag("ci")
final class StalledStreamTest {
    private static final long OWN = 1;
    private static final long OTHER = 2;

    private final ScriptedMember balancer = new ScriptedMember();
    private Client client;
    private Watch watch;
    private ScriptedMember.Call<WatchRequest, WatchResponse> stream;
    private ScriptedMember.Call<RangeRequest, RangeResponse> read;

    @BeforeEach
    void watch() throws Exception {
        ClientBuilder builder = balancer.client();
        builder.settings.checkInterval = Duration.ofMillis(1);
        client = builder.build();
        watch = client.watch(
                WatchCreateRequest.newBuilder()
                        .setKey(Keys.of("k"))
                        .setStartRevision(3)
                        .build(),
                response -> {});
        stream = balancer.next(WatchGrpc.getWatchMethod());
        stream.send(response(10).setCreated(true).build());
        read = balancer.next(KVGrpc.getRangeMethod());
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static WatchResponse.Builder response(long revision) {
        return WatchResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setMemberId(OWN).setRevision(revision));
    }

    private void answerReads(int count, long member, long revision) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            read.answer(RangeResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setMemberId(member).setRevision(revision))
                    .build());
            read = balancer.next(KVGrpc.getRangeMethod());
        }
    }

    private void answerProbe(long revision) throws InterruptedException {
        assertThat(stream.later).isNotEmpty();
        assertThat(stream.later.take().getCreateRequest().getKey()).isEqualTo(Keys.of("k"));
        stream.send(response(revision).setWatchId(7).setCreated(true).build());
        assertThat(stream.later.take().getCancelRequest().getWatchId()).isEqualTo(7);
    }

    private void assertReopenedWithoutAGap() throws InterruptedException {
        assertThat(stream.cancelled).isTrue();
        stream = balancer.next(WatchGrpc.getWatchMethod());
        assertThat(stream.request.getCreateRequest().getStartRevision()).isEqualTo(3);
    }

    @Test
    void aMemberThatAnswersButStaysBehindIsLeft() throws Exception {
        for (int i = 0; i < 3; i++) {
            answerReads(1, OTHER, 20);
            answerProbe(15);
        }
        answerReads(1, OTHER, 20);
        assertReopenedWithoutAGap();
    }

    @Test
    void aSilentMemberIsLeftEvenIfItIsChosenAgain() throws Exception {
        for (int i = 0; i < 2; i++) {
            answerReads(3, OTHER, 20);
            assertReopenedWithoutAGap();
        }
    }

    @Test
    void nothingIsSentWhileTheStoreIsIdleTheMemberAnswersReadsOrNoneDoes() throws Exception {
        answerReads(5, OTHER, 10);
        answerReads(5, OWN, 20);
        for (int i = 0; i < 5; i++) {
            read.end(Status.DEADLINE_EXCEEDED);
            read = balancer.next(KVGrpc.getRangeMethod());
        }
        assertThat(stream.later).isEmpty();
        assertThat(stream.cancelled).isFalse();
    }

    @Test
    void aSlowMemberAndAProxyThatTellsNoRevisionAreKept() throws Exception {
        for (long revision : new long[] {10, 11, 11, 12, 13, 0, 0, 0, 0}) {
            answerReads(1, OTHER, 20);
            answerProbe(revision);
        }
        assertThat(stream.cancelled).isFalse();
    }

    @Test
    void aStreamWhoseProbeWaitsBehindOldEventsIsKept() throws Exception {
        for (int revision = 3; revision < 10; revision++) {
            answerReads(1, OTHER, 20);
            stream.send(response(10)
                    .addEvents(Event.newBuilder().setKv(KeyValue.newBuilder().setModRevision(revision)))
                    .build());
        }
        assertThat(stream.later).hasSize(1);
        assertThat(stream.cancelled).isFalse();
    }

    @Test
    void aProgressRequestIsRepeatedAfterAProbe() throws Exception {
        watch.requestProgress();
        assertThat(stream.later.take().hasProgressRequest()).isTrue();
        answerReads(1, OTHER, 20);
        answerProbe(20);
        assertThat(stream.later.take().hasProgressRequest()).isTrue();
    }
}
