package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.connection.Tokens;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the probes for a watch ask, and which answers count. */
@Timeout(60)
final class ProbeTest {
    @Test
    void aProbeReadsTheWatchedKeyWithTheTokenAndARefusalOfThatProvesNothing() throws Exception {
        ScriptedMember member = new ScriptedMember();
        ScriptedMember other = new ScriptedMember();
        ClientBuilder builder = member.client().channels(List.of(member, other)).token("secret");
        builder.settings.monitorTick = Duration.ofMillis(5);
        try (Client client = builder.build()) {
            client.watch(Keys.watchOfPrefix(Keys.of("w")).build(), response -> {});
            var stream = member.next(WatchGrpc.getWatchMethod());
            stream.send(WatchResponse.newBuilder().setCreated(true).build());
            var probe = member.next(KVGrpc.getRangeMethod());
            assertThat(probe.request.getKey()).isEqualTo(Keys.of("w"));
            assertThat(probe.request.getSerializable()).isFalse();
            assertThat(probe.headers.get(Tokens.HEADER)).isEqualTo("secret");
            probe.end(Status.UNAUTHENTICATED);
            assertThat(member.next(KVGrpc.getRangeMethod()).headers.get(Tokens.HEADER))
                    .isNull();
            while (!stream.cancelled) {
                other.next(KVGrpc.getRangeMethod()).answer(RangeResponse.getDefaultInstance());
            }
        }
    }
}
