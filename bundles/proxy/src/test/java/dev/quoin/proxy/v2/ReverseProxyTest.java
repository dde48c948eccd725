package dev.quoin.proxy.v2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.fake.FakeResponder;
import dev.quoin.proxy.host.Network;
import dev.quoin.proxy.http.HttpBackends;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against members that are plain sockets, so that they can hang and break off. */
@Timeout(120)
final class ReverseProxyTest {
    private final Network network = new Network("test", 1);
    private final AtomicLong now = new AtomicLong();
    private final Director director = new Director(5_000, now::get);
    private final Response answer = new Response();
    private Map<String, String> environment = Map.of();
    private Map<String, List<String>> query = Map.of();
    private ServerSocket first;
    private ServerSocket second;

    @BeforeEach
    void listen() throws IOException {
        ServerSocket one = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        ServerSocket other = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        director.replace(List.of("http://127.0.0.1:" + one.getLocalPort(), "http://127.0.0.1:" + other.getLocalPort()));
        boolean inOrder = director.available().get(0).port() == one.getLocalPort();
        first = inOrder ? one : other;
        second = inOrder ? other : one;
    }

    @AfterEach
    void stop() throws IOException {
        network.close();
        first.close();
        second.close();
    }

    private void send(String method, long readMillis) {
        send(method, new HttpBackends.Timeouts(0, 0, readMillis), new byte[0]);
    }

    private void send(String method, HttpBackends.Timeouts timeouts, byte[] body) {
        HttpBackends members = new HttpBackends(network, ClientTls.system(), timeouts, environment);
        Map<String, List<String>> headers = Map.of(
                "x-forwarded-for", List.of("earlier"), "connection", List.of("close"), "origin", List.of("null"));
        new ReverseProxy(members, director, false, Meters.NONE)
                .handle(new HttpRequest(method, "/k", query, headers, body, "client", "[::1]:9", ""), answer);
    }

    private static List<String> head(Socket member) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(member.getInputStream(), UTF_8));
        return in.lines().takeWhile(line -> !line.isEmpty()).toList();
    }

    @Test
    void aWriteMovesOnFromAMemberThatNeverGotIt() throws IOException {
        first.close();
        send("PUT", 0);
        try (Socket member = second.accept()) {
            assertThat(head(member))
                    .contains("PUT /k HTTP/1.1", "x-forwarded-for: earlier, ::1")
                    .doesNotContain("connection: close", "origin: null");
            member.getOutputStream().write("HTTP/1.1 201 Created\r\nContent-Length: 2\r\n\r\nok".getBytes(UTF_8));
            assertThat(answer.result.join()).isEqualTo("201 ok");
        }
        assertThat(director.available()).hasSize(1);
        now.set(TimeUnit.SECONDS.toNanos(5));
        assertThat(director.available()).hasSize(2);
    }

    @Test
    void aPlainRequestGoesToHttpProxyWithTheWholeUrl() throws IOException {
        sendThrough("HTTP_PROXY", "http://shop_etcd_1:2379");
        try (Socket proxy = first.accept()) {
            assertThat(head(proxy))
                    .contains("GET http://shop_etcd_1:2379/k HTTP/1.1", "proxy-authorization: Basic dTpw");
            proxy.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok".getBytes(UTF_8));
            assertThat(answer.result.join()).isEqualTo("200 ok");
        }
    }

    @ParameterizedTest
    @CsvSource({"200 OK, 22", "403 Forbidden, -1"})
    void tlsBeginsOnlyInATunnelOfHttpsProxy(String status, int nextByte) throws IOException {
        sendThrough("HTTPS_PROXY", "https://shop_etcd_1:2379");
        try (Socket proxy = first.accept()) {
            assertThat(head(proxy)).contains("CONNECT shop_etcd_1:2379 HTTP/1.1", "Proxy-Authorization: Basic dTpw");
            proxy.getOutputStream().write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(UTF_8));
            assertThat(proxy.getInputStream().read()).isEqualTo(nextByte);
        }
        assertThat(answer.result.join()).startsWith("502 ");
    }

    private void sendThrough(String variable, String member) {
        environment = Map.of(variable, "http://u:p@127.0.0.1:" + first.getLocalPort());
        director.replace(List.of(member));
        send("GET", 0);
    }

    @ParameterizedTest
    @CsvSource({"GET, 2", "POST, 1"})
    void onlyAReadIsRepeatedAfterAMemberHung(String method, int attempts) {
        send(method, 50);
        assertThat(answer.result.join())
                .isEqualTo("502 {\"message\":\"httpproxy: unable to get response from " + attempts + " endpoint(s)\"}");
    }

    @Test
    void theWriteTimeoutEndsARequestThatTheMemberDoesNotRead() {
        send("PUT", new HttpBackends.Timeouts(0, 50, 0), new byte[32 << 20]);
        assertThat(answer.result.join()).startsWith("502 ");
    }

    /** A listener whose backlog is full does not answer. Without the time-out, connecting takes two minutes. */
    @Test
    void theDialTimeoutEndsAConnectionThatIsNotAccepted() throws IOException {
        director.replace(List.of("http://127.0.0.1:" + first.getLocalPort()));
        List<SocketChannel> waiting = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                waiting.add(SocketChannel.open());
                waiting.get(i).configureBlocking(false);
                waiting.get(i).connect(first.getLocalSocketAddress());
            }
            send("PUT", new HttpBackends.Timeouts(50, 0, 0), new byte[0]);
            assertThat(answer.result)
                    .succeedsWithin(1, TimeUnit.MINUTES)
                    .asString()
                    .startsWith("502 ");
        } finally {
            for (SocketChannel channel : waiting) {
                channel.close();
            }
        }
    }

    @Test
    void aClientThatReadsNothingStopsTheMemberAndLosesNothing() throws Exception {
        int length = 64 << 20;
        send("GET", 0);
        try (Socket member = first.accept()) {
            head(member);
            FutureTask<Boolean> writer = new FutureTask<>(() -> {
                member.getOutputStream()
                        .write(("HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n").getBytes(UTF_8));
                member.getOutputStream().write(new byte[length]);
                return true;
            });
            new Thread(writer).start();
            Runnable resume = answer.resume.join();
            assertThatThrownBy(() -> writer.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(answer.streamed.get()).isLessThan(1 << 20);
            answer.writable = true;
            resume.run();
            assertThat(answer.result.join()).isEqualTo("streamed " + length);
        }
    }

    @Test
    void aResponseThatTheListenerCouldDropIsStreamed() throws IOException {
        int length = MemoryBudget.SMALL_BYTES + 1;
        answer.writable = true;
        send("GET", 0);
        try (Socket member = first.accept()) {
            head(member);
            String response = "HTTP/1.1 200 OK\r\nContent-Length: " + length + "\r\n\r\n" + "x".repeat(length);
            member.getOutputStream().write(response.getBytes(UTF_8));
            assertThat(answer.result.join()).isEqualTo("streamed " + length);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "GET, '', false, 40000, streamed 40000",
        "GET, false, true, 40000, streamed 40000",
        "GET, 0, true, 40000, streamed 40000",
        "GET, '', true, 3000, 200",
        "GET, true, true, 40000, streamed 40000",
        "GET, 1, true, 3000, streamed 3000",
        "PUT, '', false, 40000, streamed 40000"
    })
    void noResponseIsRefusedWhileRequestsHoldTheMemory(
            String method, String wait, boolean chunked, int length, String outcome) throws IOException {
        answer.writable = true;
        answer.memory = new MemoryBudget(1_000_000).account().open(Charge.Kind.REQUEST);
        answer.memory.budget().account().open(Charge.Kind.REQUEST).add(700_000);
        query = Map.of("wait", List.of(wait));
        send(method, 0);
        try (Socket member = first.accept()) {
            head(member);
            String value = "x".repeat(length);
            String rest = chunked
                    ? "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(length) + "\r\n" + value
                            + "\r\n0\r\n\r\n"
                    : "Content-Length: " + length + "\r\n\r\n" + value;
            member.getOutputStream().write(("HTTP/1.1 200 OK\r\n" + rest).getBytes(UTF_8));
            assertThat(answer.result.join()).startsWith(outcome);
            assertThat(answer.memory.budget().refusals()).isZero();
        }
    }

    @Test
    void aLargeReadWithoutMemoryIsSentAgainWhenThereIsSome() throws IOException {
        answer.writable = true;
        answer.memory = new MemoryBudget(1_000_000).account().open(Charge.Kind.REQUEST);
        Charge others = answer.memory.budget().account().open(Charge.Kind.RESPONSE);
        others.add(700_000);
        others.child(Charge.Kind.RESPONSE).add(100_000);
        byte[] response = ("HTTP/1.1 200 OK\r\nContent-Length: 32769\r\n\r\n" + "x".repeat(32_769)).getBytes(UTF_8);
        send("GET", 0);
        try (Socket member = first.accept()) {
            head(member);
            member.getOutputStream().write(response);
            assertThat(member.getInputStream().read()).isEqualTo(-1);
        }
        others.close();
        try (Socket member = first.accept()) {
            head(member);
            member.getOutputStream().write(response);
            assertThat(answer.result.join()).isEqualTo("streamed 32769");
        }
    }

    @Test
    void aWatchEndsAtTheMemberWhenItsClientLeaves() throws IOException {
        send("GET", 0);
        try (Socket member = first.accept()) {
            head(member);
            answer.disconnect.run();
            assertThat(member.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aResponseThatBreaksOffIsNotPassedOnAsComplete() throws IOException {
        send("GET", 0);
        try (Socket member = first.accept()) {
            head(member);
            member.getOutputStream().write("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n".getBytes(UTF_8));
        }
        assertThat(answer.result.join()).isEqualTo("aborted");
    }

    private static final class Response implements FakeResponder, HttpResponder.HttpBody {
        final CompletableFuture<String> result = new CompletableFuture<>();
        final CompletableFuture<Runnable> resume = new CompletableFuture<>();
        final AtomicLong streamed = new AtomicLong();
        volatile boolean writable;
        volatile Runnable disconnect;
        volatile Charge memory = Charge.uncounted();

        @Override
        public Charge memory() {
            return memory;
        }

        @Override
        public void respond(int status, Map<String, String> headers, byte[] body) {
            result.complete(status + " " + new String(body, UTF_8));
        }

        @Override
        public HttpBody stream(int status, Map<String, String> headers) {
            return this;
        }

        @Override
        public void onDisconnect(Runnable task) {
            disconnect = task;
        }

        @Override
        public void abort() {
            result.complete("aborted");
        }

        @Override
        public String requestTarget() {
            return "/k";
        }

        @Override
        public boolean write(byte[] part) {
            streamed.addAndGet(part.length);
            return writable;
        }

        @Override
        public void onWritable(Runnable task) {
            resume.complete(task);
        }

        @Override
        public boolean open() {
            return true;
        }

        @Override
        public void end() {
            result.complete("streamed " + streamed.get());
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }
    }
}
