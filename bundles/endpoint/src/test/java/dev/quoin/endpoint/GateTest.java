package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.api.server.Member;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.CallScopes;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.health.HealthCheckRequest;
import io.grpc.ConnectivityState;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests while the member starts. */
@Timeout(60)
final class GateTest {
    private final List<String> served = new CopyOnWriteArrayList<>();
    private final HttpHandler echo = (request, responder) -> {
        served.add(request.path());
        responder.respond(200, Map.of(), request.body());
    };
    private final Puts puts = new Puts();
    private volatile boolean serving = true;
    private volatile String waitingFor = "";
    private Running endpoint;
    private Clients clients;

    @BeforeEach
    void open() throws Exception {
        endpoint = new Running(Map.of(), Running.BUDGET_BYTES);
        endpoint.member = (Member) Proxy.newProxyInstance(
                Member.class.getClassLoader(),
                new Class<?>[] {Member.class},
                (proxy, method, none) -> method.getName().equals("serving") ? serving : waitingFor);
        endpoint.services.add(new HealthService(), new CallScope());
        endpoint.services.add(puts, new CallScope());
        endpoint.paths.add(echo, new CallScope(), List.of("/echo"), Set.of("client"));
        endpoint.paths.add(new Probe(), new CallScope(), List.of("/health"), Set.of("client"));
        endpoint.paths.add(new Upload(), new CallScope(), List.of("/upload"), Set.of("client"));
        clients = new Clients(endpoint.grpcPort());
    }

    @AfterEach
    void close() {
        clients.close();
        endpoint.close();
    }

    @Test
    void requestsWaitUntilTheMemberServesAndProbesDoNot() throws Exception {
        put("connects", 0).get();
        starts();
        Future<PutResponse> put = put("held", 100_000);
        await().until(() -> endpoint.gate.waiting() > 0 && endpoint.budget.used() > 100_000);
        CompletableFuture<String> echoed = hold("/echo", "pear");
        CompletableFuture<String> uploaded = hold("/upload", "plum");

        assertThat(clients.post("/health", "").get()).isEqualTo("200 probe");
        assertThat(HealthGrpc.newBlockingStub(clients.channel).check(HealthCheckRequest.getDefaultInstance()))
                .isNotNull();
        assertThat(served).containsExactly("connects");

        serving = true;
        put.get();
        assertThat(echoed.get()).isEqualTo("200 pear");
        assertThat(uploaded.get()).isEqualTo("200 plum");
        await().until(() -> endpoint.gate.waiting() == 0);
    }

    @Test
    void aNewGrpcConnectionIsNotReadyBeforeTheMember() throws Exception {
        starts();
        Future<PutResponse> put = put("late", 0);
        await().until(() -> endpoint.gate.waiting() > 0);
        assertThat(clients.post("/health", "").get()).isEqualTo("200 probe");
        assertThat(clients.channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING);
        serving = true;
        put.get();
    }

    @Test
    void aProbeOverHttp2IsAnsweredWhileTheMemberStarts() throws Exception {
        starts();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            var out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            out.write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            await().until(() -> endpoint.gate.waiting() > 0);
            // HEADERS: GET, http, and the path as a literal.
            out.write(new byte[] {0, 0, 11, 1, 5, 0, 0, 0, 1, (byte) 0x82, (byte) 0x86, 4, 7});
            out.write("/health".getBytes(US_ASCII));
            StringBuilder received = new StringBuilder();
            while (received.indexOf("probe") < 0) {
                int next = socket.getInputStream().read();
                assertThat(next).isNotNegative();
                received.append((char) next);
            }
            // The response may be read before the event loop has left the gate.
            await().until(() -> endpoint.gate.waiting() == 0);
        }
    }

    @Test
    void aRequestWhoseClientGaveUpIsNeverServed() throws Exception {
        put("connects", 0).get();
        starts();
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(clients.channel)
                        .withDeadlineAfter(200, TimeUnit.MILLISECONDS)
                        .put(PutRequest.getDefaultInstance()))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
        await().until(() -> endpoint.gate.waiting() == 0);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            socket.getOutputStream().write("GET /echo HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII));
            await().until(() -> endpoint.gate.waiting() > 0);
        }
        await().until(() -> endpoint.gate.waiting() == 0);
        serving = true;
        put("after", 0).get();
        assertThat(served).containsExactly("connects", "after");
    }

    @Test
    void whatFindsNoRoomToWaitIsRefusedAtOnce() throws Exception {
        put("connects", 0).get();
        starts();
        FullBudget others = new FullBudget(endpoint.budget);
        others.leaveNoRoomToWait();
        assertThatThrownBy(put("refused", 0)::get).hasMessageEndingWith("UNAVAILABLE: " + ReadinessGate.FULL);
        assertThat(clients.post("/echo", "x").get()).isEqualTo("503 " + ReadinessGate.FULL + "\n");
        others.close();
        await().until(() -> endpoint.budget.used() == 0);
        assertThat(served).containsExactly("connects");
    }

    @Test
    void nobodyWaitsForAMemberThatFailedOrLacksABundle() throws Exception {
        starts();
        CompletableFuture<String> echoed = hold("/echo", "pear");
        waitingFor = "";
        assertThat(echoed.get()).isEqualTo("200 pear");
        endpoint.member = null;
        endpoint.absence = Away.stopped("dev.quoin.wal");
        put("passes", 0).get();
    }

    @Test
    void aRequestWaitsForAHandlerThatIsBeingReplaced() throws Exception {
        endpoint.absence = Away.REPLACING;
        assertThat(clients.post("/echo", "pear").get()).isEqualTo("200 pear");
        endpoint.paths.remove(echo, () -> "stopped");
        CompletableFuture<String> echoed = hold("/echo", "plum");
        assertThat(clients.post("/readyz", "").get()).startsWith("503 ");
        endpoint.paths.add(echo, new CallScope(), List.of("/echo"), Set.of("client"));
        assertThat(echoed.get()).isEqualTo("200 plum");
    }

    @Test
    void aCallWaitsForAServiceThatIsBeingReplaced() throws Exception {
        endpoint.absence = Away.REPLACING;
        endpoint.services.remove(puts, () -> "stopped");
        Future<PutResponse> put = put("held", 100_000);
        await().until(() -> endpoint.gate.waiting() > 0 && endpoint.budget.used() > 100_000);
        Puts successor = new Puts();
        endpoint.services.add(successor, new CallScope());
        put.get();
        assertThat(served).containsExactly("held");
        await().until(() -> endpoint.gate.waiting() == 0);

        endpoint.services.remove(successor, () -> "stopped");
        Future<PutResponse> inVain = put("refused", 0);
        await().until(() -> endpoint.gate.waiting() > 0);
        endpoint.absence = Away.stopped("dev.quoin.v3");
        assertThatThrownBy(inVain::get).hasMessageEndingWith("temporarily unavailable: dev.quoin.v3 is not running");
    }

    @Test
    void aStoppingProcessClosesTheConnectionAndAnswersProbes() throws Exception {
        endpoint.paths.add(echo, new CallScope(), List.of("/readyz"), Set.of("client"));
        endpoint.paths.remove(echo, () -> CallScopes.STOPPING);
        assertThatThrownBy(clients.post("/echo", "")::get).hasCauseInstanceOf(IOException.class);
        assertThat(clients.post("/readyz", "").get()).startsWith("503 ").contains(CallScopes.STOPPING);
    }

    private void starts() {
        waitingFor = "waiting for a leader";
        serving = false;
    }

    private CompletableFuture<String> hold(String path, String body) {
        int before = endpoint.gate.waiting();
        CompletableFuture<String> answer = clients.post(path, body);
        await().until(() -> endpoint.gate.waiting() > before);
        return answer;
    }

    private Future<PutResponse> put(String key, int bytes) {
        return KVGrpc.newFutureStub(clients.channel)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(ByteString.copyFrom(new byte[bytes]))
                        .build());
    }

    private final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> response) {
            served.add(request.getKey().toStringUtf8());
            response.onNext(PutResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    private static final class Probe implements HttpHandler {
        @Override
        public void handle(HttpRequest request, HttpResponder responder) {
            responder.respond(200, "text/plain", "probe");
        }

        @Override
        public boolean waitsForMember(HttpRequest head) {
            return false;
        }
    }

    private final class Upload implements StreamingHttpHandler {
        @Override
        public boolean streams(HttpRequest head) {
            return true;
        }

        @Override
        public void handle(HttpRequest request, HttpResponder responder) {
            responder.respond(500, "text/plain", "not in parts");
        }

        @Override
        public HttpUpload begin(HttpRequest head, HttpResponder responder) {
            served.add(head.path());
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            return new HttpUpload() {
                @Override
                public boolean part(byte[] bytes, Runnable resume) {
                    body.writeBytes(bytes);
                    return true;
                }

                @Override
                public void end() {
                    responder.respond(200, Map.of(), body.toByteArray());
                }

                @Override
                public void aborted(Throwable cause) {}
            };
        }
    }
}
