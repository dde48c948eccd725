package dev.quoin.proxy.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Status;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * {@code /health} sends the cluster the read by which a client checks it, whose denial is not audited. A denial still counts as a failed
 * request in gRPC's metrics, so after the first it sends an empty transaction, which needs a leader but no credentials.
 * {@code /proxy/health} also checks that the thread of watches responds.
 */
final class HealthHandler implements HttpHandler {
    static final String PROXY_PATH = "/proxy/health";
    private static final RangeRequest PROBE = RangeRequest.newBuilder()
            .setKey(Keys.of("health"))
            .setRangeEnd(Keys.of("health\0"))
            .setCountOnly(true)
            .build();
    private static final int READ_SECONDS_MAX = 1;
    private static final int WATCH_SECONDS_MAX = 3;

    private final Client backend;
    private final Client withLeader;
    private final Executor watchLoop;
    private final boolean withReason;
    private volatile boolean refused;

    HealthHandler(Client backend, Executor watchLoop, boolean withReason) {
        this.backend = backend;
        withLeader = new Caller(Identity.ANONYMOUS, true, "", Context.ROOT).viewOf(backend);
        this.watchLoop = watchLoop;
        this.withReason = withReason;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        if (!request.method().equals("GET")) {
            responder.respond(
                    405,
                    Map.of("Allow", "GET", "Content-Type", "text/plain; charset=utf-8"),
                    "Method Not Allowed\n".getBytes(UTF_8));
            return;
        }
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(READ_SECONDS_MAX, TimeUnit.SECONDS);
        CompletableFuture<?> read = refused
                ? withLeader.call(KVGrpc.getTxnMethod(), TxnRequest.getDefaultInstance(), options)
                : backend.call(KVGrpc.getRangeMethod(), PROBE, options);
        CompletableFuture<String> problem =
                read.handle((response, failure) -> failure == null ? "" : problem(Status.fromThrowable(failure)));
        if (request.path().equals(PROXY_PATH)) {
            problem = withTimeout(problem.thenApplyAsync(Function.identity(), watchLoop));
        }
        Futures.onDone(problem, (reason, failure) -> respond(responder, failure == null ? reason : failure.toString()));
    }

    /** Not by {@code completeOnTimeout}: the JDK's timer thread never ends, and would pin this bundle's class loader. */
    private static CompletableFuture<String> withTimeout(CompletableFuture<String> problem) {
        Future<?> timer = GlobalEventExecutor.INSTANCE.schedule(
                () -> problem.complete("WATCH TIMEOUT"), READ_SECONDS_MAX + WATCH_SECONDS_MAX, TimeUnit.SECONDS);
        Futures.onDone(problem, (reason, failure) -> timer.cancel(false));
        return problem;
    }

    /** A cluster that asks for credentials is up. */
    private String problem(Status status) {
        boolean denied = status.getCode() == Status.Code.PERMISSION_DENIED
                || "etcdserver: user name is empty".equals(status.getDescription());
        if (denied) {
            refused = true;
        }
        return denied ? "" : "GET ERROR:" + Futures.describe(status);
    }

    private void respond(HttpResponder responder, String reason) {
        JsonObject health = new JsonObject();
        health.addProperty("health", Boolean.toString(reason.isEmpty()));
        if (withReason) {
            health.addProperty("reason", reason);
        }
        responder.respond(
                reason.isEmpty() ? 200 : 503, "text/plain; charset=utf-8", health + (reason.isEmpty() ? "" : "\n"));
    }
}
