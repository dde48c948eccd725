package dev.quoin.client.progress;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import org.junit.jupiter.api.Test;

final class StreamProgressTest {
    private static final ResponseHeader AHEAD =
            ResponseHeader.newBuilder().setMemberId(2).setRevision(20).build();

    private static boolean probesWithAWatcher(StreamProgress progress) {
        return progress.probe(ByteString.EMPTY, AHEAD).hasCreateRequest();
    }

    @Test
    void aStreamWithATokenCreatesAWatcherOnlyIfItsProgressRequestIsIgnored() {
        StreamProgress progress = new StreamProgress(true);
        assertThat(probesWithAWatcher(progress)).isFalse();
        assertThat(progress.received(WatchResponse.newBuilder().setWatchId(-1).build()))
                .isTrue();
        assertThat(probesWithAWatcher(progress)).isFalse();
        assertThat(probesWithAWatcher(progress)).isTrue();
        progress.refused();
        assertThat(progress.check(AHEAD)).isEqualTo(StreamProgress.State.CURRENT);
    }

    @Test
    void aRefusedWatcherIsFollowedByAProgressRequest() {
        StreamProgress progress = new StreamProgress(false);
        assertThat(probesWithAWatcher(progress)).isTrue();
        progress.refused();
        assertThat(progress.check(AHEAD)).isEqualTo(StreamProgress.State.BEHIND);
        assertThat(probesWithAWatcher(progress)).isFalse();
    }

    @Test
    void aPartOfALargeResponseIsProgressButASmallResponseIsNot() {
        StreamProgress progress = new StreamProgress(false);
        ClientStreamTracer tracer = progress.newClientStreamTracer(
                ClientStreamTracer.StreamInfo.newBuilder().build(), new Metadata());
        ResponseHeader read =
                ResponseHeader.newBuilder().setMemberId(2).setRevision(20).build();
        assertThat(progress.check(read)).isEqualTo(StreamProgress.State.BEHIND);
        assertThat(progress.check(read)).isEqualTo(StreamProgress.State.BEHIND);
        tracer.inboundWireSize(100);
        assertThat(progress.check(read)).isEqualTo(StreamProgress.State.STALLED);
        tracer.inboundWireSize(1400);
        assertThat(progress.check(read)).isEqualTo(StreamProgress.State.BEHIND);
    }
}
