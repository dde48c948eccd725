package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.calls.CallScope;
import dev.quoin.itests.support.CarelessException;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.health.HealthCheckRequest;
import dev.quoin.rpc.health.HealthCheckResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls of a bundle that stops or fails. */
@Timeout(60)
final class CallScopeTest {
    private static final HealthCheckRequest REQUEST = HealthCheckRequest.getDefaultInstance();

    private final CallScope scope = new CallScope();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private volatile Thread startedOn;
    private volatile Thread cancelledOn;
    private volatile Throwable checkFailure = new NoClassDefFoundError("gone");
    private Running endpoint;
    private Clients clients;

    @BeforeEach
    void open() throws Exception {
        endpoint = new Running(Map.of());
        endpoint.services.add(new Service(), scope);
        endpoint.paths.add(
                (request, responder) -> {
                    responder.onDisconnect(() -> events.add("disconnected"));
                    events.add("polling");
                },
                scope,
                List.of("/poll"),
                Set.of("client"));
        clients = new Clients(endpoint.grpcPort());
    }

    @AfterEach
    void close() {
        clients.close();
        endpoint.close();
    }

    @Test
    void callsAreOverForTheBundleWhenItsScopeHasClosed() throws Exception {
        Iterator<HealthCheckResponse> stream =
                HealthGrpc.newBlockingStub(clients.channel).watch(REQUEST);
        stream.next();
        CompletableFuture<String> poll = clients.post("/poll", "");
        assertThat(events.take()).isEqualTo("polling");

        scope.close();

        assertThat(events).containsExactlyInAnyOrder("cancelled", "disconnected");
        assertThatThrownBy(stream::next).hasMessage("UNAVAILABLE: etcdserver: server stopped");
        assertThatThrownBy(poll::get).hasCauseInstanceOf(IOException.class);
    }

    /** If Netty no longer told a call its event loop, the call would be cancelled on the closing thread, without an error. */
    @Test
    void aClosingScopeCancelsACallOnItsEventLoop() {
        HealthGrpc.newBlockingStub(clients.channel).watch(REQUEST).next();

        scope.close();

        assertThat(cancelledOn).isNotNull().isSameAs(startedOn);
    }

    @Test
    void aCallThatArrivesAfterTheScopeHasClosedDoesNotReachTheBundle() {
        scope.close();
        assertThatThrownBy(HealthGrpc.newBlockingStub(clients.channel).watch(REQUEST)::next)
                .hasMessage("UNAVAILABLE: etcdserver: server stopped");
        assertThatThrownBy(clients.post("/poll", "")::get).hasCauseInstanceOf(IOException.class);
        assertThat(events).isEmpty();
    }

    @Test
    void aLoginIsNotRefusedWithTheTextOnWhichGoClientsCancelTheirWatches() {
        endpoint.services.add(new StoppedLogins(), scope);
        var stub = AuthGrpc.newBlockingStub(clients.channel);
        String retriable = "UNAVAILABLE: etcdserver: server stopped: try again, or use another member";

        assertThatThrownBy(() -> stub.authenticate(AuthenticateRequest.getDefaultInstance()))
                .hasMessage(retriable);
        scope.close();
        assertThatThrownBy(() -> stub.authenticate(AuthenticateRequest.getDefaultInstance()))
                .hasMessage(retriable);
    }

    @Test
    void aLinkageErrorEndsItsCallAndNoOther() {
        var stub = HealthGrpc.newBlockingStub(clients.channel);
        stub.watch(REQUEST).next();
        assertThatThrownBy(() -> stub.check(REQUEST)).hasMessage("UNKNOWN: the service failed; see the member's log");
        assertThat(stub.watch(REQUEST).next()).isNotNull();
        assertThat(events).isEmpty();
        assertThat(scope.counter().problem()).contains("failed on a request", "NoClassDefFoundError");
    }

    @Test
    void anExceptionThatCannotBePrintedEndsItsCallAndCounts() throws Exception {
        endpoint.paths.add(
                (request, responder) -> {
                    throw CarelessException.raise();
                },
                scope,
                List.of("/careless"),
                Set.of("client"));
        assertThat(clients.post("/careless", "").get()).startsWith("500");
        assertThat(scope.counter().failures()).isOne();

        checkFailure = new CarelessException();
        var stub = HealthGrpc.newBlockingStub(clients.channel);
        assertThatThrownBy(() -> stub.check(REQUEST)).hasMessage("UNKNOWN: the service failed; see the member's log");
        assertThat(scope.counter().failures()).isEqualTo(2);
    }

    @Test
    void anHttpHandlerThatThrowsCountsAsAFailure() throws Exception {
        endpoint.paths.add(
                (request, responder) -> {
                    throw new IllegalStateException();
                },
                scope,
                List.of("/broken"),
                Set.of("client"));

        assertThat(clients.post("/broken", "").get()).startsWith("500");
        assertThat(scope.counter().problem()).contains("failed on a request", "IllegalStateException");
    }

    private static final class StoppedLogins extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> response) {
            response.onError(Status.UNAVAILABLE
                    .withDescription("etcdserver: server stopped")
                    .asException());
        }
    }

    private final class Service extends HealthGrpc.HealthImplBase {
        @Override
        public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
            throw CarelessException.undeclared(checkFailure);
        }

        @Override
        public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> response) {
            startedOn = Thread.currentThread();
            ((ServerCallStreamObserver<?>) response).setOnCancelHandler(() -> {
                cancelledOn = Thread.currentThread();
                events.add("cancelled");
            });
            response.onNext(HealthCheckResponse.getDefaultInstance());
        }
    }
}
