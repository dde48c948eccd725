package dev.quoin.proxy.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.client.ClientTls;
import dev.quoin.proxy.host.Network;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class HttpBackendsTest {
    private final Network network = new Network("proxy", 1);
    private final Network endpoint = new Network("endpoint", 2);
    private final EventLoop one = endpoint.loops().next();
    private final EventLoop other = endpoint.loops().next();
    private final HttpBackends backends =
            new HttpBackends(network, ClientTls.system(), new HttpBackends.Timeouts(0, 0, 0), Map.of());

    @AfterEach
    void stop() {
        network.close();
        endpoint.close();
    }

    @Test
    void aRequestStaysOnItsCallersLoopAndUsesOnlyThatLoopsConnections() throws Exception {
        try (ServerSocket member = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            MemberUrl url = MemberUrl.parse("http://127.0.0.1:" + member.getLocalPort());
            CompletableFuture<String> first = send(one, url);
            try (Socket ofOne = member.accept()) {
                answer(ofOne, first);
                CompletableFuture<String> second = send(other, url);
                try (Socket ofOther = member.accept()) {
                    answer(ofOther, second);
                    answer(ofOne, send(one, url));
                    answer(ofOther, send(other, url));

                    network.close();
                    assertThat(ofOne.getInputStream().read()).isEqualTo(-1);
                    assertThat(ofOther.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
    }

    @Test
    void aRequestFailsWhenTheProxyHasClosedAndItsCallersLoopStillRuns() throws Exception {
        network.close();
        assertThat(send(one, MemberUrl.parse("http://localhost:1")).join()).isEqualTo("not sent");
    }

    @Test
    void aFullPoolMakesRoomForTheConnectionOfAnotherLoop() {
        EmbeddedChannel ofOne = new EmbeddedChannel();
        EmbeddedChannel ofOther = new EmbeddedChannel();
        IdleConnections idle = new IdleConnections();
        assertThat(Stream.generate(() -> idle.keep(ofOne)).limit(IdleConnections.IDLE_MAX))
                .containsOnlyNulls();

        assertThat((Object) idle.keep(ofOther)).isSameAs(ofOne);
        assertThat((Object) idle.take(ofOther.eventLoop())).isSameAs(ofOther);
        assertThat((Object) idle.take(ofOther.eventLoop())).isNull();

        idle.closed(ofOne);
        assertThat(Stream.generate(() -> idle.keep(ofOther)).limit(3)).containsExactly(null, null, ofOne);
    }

    private static void answer(Socket connection, CompletableFuture<String> outcome) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
        assertThat(in.lines().takeWhile(line -> !line.isEmpty())).containsExactly("GET /k HTTP/1.1");
        connection.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(UTF_8));
        assertThat(outcome.join()).isEqualTo("on the caller's loop");
    }

    private CompletableFuture<String> send(EventLoop loop, MemberUrl url) {
        CompletableFuture<String> outcome = new CompletableFuture<>();
        HttpBackends.Receiver receiver = new HttpBackends.Receiver() {
            @Override
            public void head(HttpResponse response, Exchange exchange) {}

            @Override
            public void body(byte[] part) {}

            @Override
            public void end() {
                outcome.complete(loop.inEventLoop() ? "on the caller's loop" : "on another thread");
            }

            @Override
            public void failed(Throwable cause, boolean sent) {
                outcome.complete(sent ? "failed" : "not sent");
            }
        };
        loop.execute(() ->
                backends.send(url, new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/k"), receiver));
        return outcome;
    }
}
