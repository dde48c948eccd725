package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.rpc.etcdserverpb.AuthenticateResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A call on {@link Client#channel} ends with its gRPC context, also while it waits for a login or a connection. */
final class CallContextTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final ScriptedMember member = new ScriptedMember();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    private Client loggingIn() {
        return member.client().credentials("ann", "pear").requestTimeout(LONG).build();
    }

    private static Client unconnected() {
        return Client.builder()
                .endpoints("http://127.0.0.1:" + Ports.free())
                .failoverTimeout(LONG)
                .build();
    }

    private static CompletableFuture<Status> read(Client client, Context context) {
        CompletableFuture<Status> status = new CompletableFuture<>();
        context.run(() -> {
            var call = client.channel()
                    .newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.HOURS));
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status result, Metadata trailers) {
                            status.complete(result);
                        }
                    },
                    new Metadata());
            call.request(2);
            call.sendMessage(RangeRequest.getDefaultInstance());
            call.halfClose();
        });
        return status;
    }

    private static void assertEnds(CompletableFuture<Status> call, Status.Code code, String words) {
        assertThat(call).succeedsWithin(Await.LIMIT).satisfies(status -> {
            assertThat(status.getCode()).isEqualTo(code);
            assertThat(status.getDescription()).contains(words);
        });
    }

    @Test
    void aCancelledContextEndsItsOwnCallAndNotTheLoginThatOthersWaitFor() throws InterruptedException {
        try (Client client = loggingIn();
                Context.CancellableContext context = Context.ROOT.withCancellation()) {
            CompletableFuture<Status> cancelled = read(client, context);
            CompletableFuture<Status> other = read(client, Context.ROOT);
            var login = member.next(AuthGrpc.getAuthenticateMethod());
            context.cancel(null);
            assertEnds(cancelled, Status.Code.CANCELLED, "cancelled");

            login.answer(AuthenticateResponse.newBuilder().setToken("t").build());
            member.next(KVGrpc.getRangeMethod()).answer(RangeResponse.getDefaultInstance());
            assertThat(other).succeedsWithin(Await.LIMIT).matches(Status::isOk);
            assertThat(member.staysUncalled(KVGrpc.getRangeMethod())).isTrue();
        }
    }

    @Test
    void theDeadlineOfAContextEndsTheWaitForALogin() {
        try (Client client = loggingIn();
                Context.CancellableContext context = Context.ROOT.withDeadlineAfter(50, TimeUnit.MILLISECONDS, timer)) {
            assertEnds(read(client, context), Status.Code.DEADLINE_EXCEEDED, "while authenticating");
        }
    }

    @Test
    void aCancelledContextEndsTheWaitForAConnection() {
        try (Client client = unconnected();
                Context.CancellableContext context = Context.ROOT.withCancellation()) {
            CompletableFuture<Status> waiting = read(client, context);
            assertThat(waiting).isNotDone();
            context.cancel(null);
            assertEnds(waiting, Status.Code.CANCELLED, "cancelled");
            assertEnds(read(client, context), Status.Code.CANCELLED, "cancelled");
        }
    }

    @Test
    void theDeadlineOfAContextEndsTheWaitForAConnectionBeforeALaterOneOfTheCall() {
        try (Client client = unconnected();
                Context.CancellableContext context = Context.ROOT.withDeadlineAfter(50, TimeUnit.MILLISECONDS, timer)) {
            assertEnds(read(client, context), Status.Code.DEADLINE_EXCEEDED, "");
        }
    }
}
