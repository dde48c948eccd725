package dev.quoin.v2.keys;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.auth.AccessControl;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.ResponseMemory;
import dev.quoin.v2.store.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves {@code /v2/keys}. No request holds a thread. */
public final class KeysHandler implements AutoCloseable {

    public static final String PATH = "/v2/keys";

    private final KeyMeters meters;
    private final Waiters waiters = new Waiters();
    private final AtomicLong lastNanos = new AtomicLong();

    /** A request that can be run again when it has waited for memory. */
    private interface Operation {
        CompletableFuture<Optional<KeyStore.Result>> begin();
    }

    public KeysHandler(Meters meters) {
        this.meters = new KeyMeters(meters);
    }

    public void handle(Exchange exchange, V2Requests member, KeyStore store, AccessControl access) {
        if (!exchange.allows("HEAD", "GET", "PUT", "POST", "DELETE")) {
            return;
        }
        exchange.clusterId(member.clusterId());
        long start = System.nanoTime();
        KeyRequest parsed;
        try {
            parsed = KeyRequest.parse(exchange, this::uniqueNanos);
        } catch (V2Exception e) {
            KeyErrors.send(exchange, e);
            return;
        }
        boolean recursive = parsed.request().getRecursive();
        Supplier<CompletableFuture<Boolean>> permitted =
                () -> access.mayStillAccess(exchange.request(), parsed.key(), recursive);
        exchange.after(access.mayAccess(exchange.request(), parsed.key(), recursive), (allowed, failure) -> {
            if (failure != null) {
                KeyErrors.send(exchange, failure);
            } else if (!allowed) {
                KeyErrors.unauthorized(exchange);
            } else if (parsed.waits()) {
                await(exchange, member, store, parsed.request(), permitted);
            } else {
                execute(exchange, member, () -> begin(store, parsed.request(), permitted), parsed, start);
            }
        });
    }

    /**
     * The time, different at each call: etcd expires nodes of equal expiration in an order of its own, so a tie would give
     * etcd and Quoin members different histories.
     */
    private long uniqueNanos() {
        // Milliseconds, as the tree's clock: by a finer one, a new key could have a second more than its TTL.
        long now = Duration.ofMillis(System.currentTimeMillis()).toNanos();
        long slack = TimeUnit.MILLISECONDS.toNanos(1);
        return lastNanos.updateAndGet(last -> last >= now && last - now < slack ? last + 1 : now);
    }

    /**
     * Runs a request. A read is checked again afterwards, because it may have waited, and then seen what was written after its client
     * lost the permission. The result is empty if so.
     */
    private static CompletableFuture<Optional<KeyStore.Result>> begin(
            KeyStore store, Request request, Supplier<CompletableFuture<Boolean>> permitted) {
        CompletableFuture<Optional<KeyStore.Result>> outcome =
                store.begin(request).thenApply(Optional::of);
        if (!request.getMethod().equals("GET")) {
            return outcome;
        }
        return outcome.handle((result, failure) -> true)
                .thenCompose(ended -> permitted.get())
                .thenCompose(allowed -> allowed ? outcome : CompletableFuture.completedFuture(Optional.empty()));
    }

    private void execute(Exchange exchange, V2Requests member, Operation operation, KeyRequest parsed, long start) {
        String sent = exchange.request().method();
        String method = sent.equals("GET") && parsed.request().getQuorum() ? "QGET" : sent;
        meters.received(method);
        attempt(exchange, member, operation, parsed, method, start);
    }

    private void attempt(
            Exchange exchange, V2Requests member, Operation operation, KeyRequest parsed, String method, long start) {
        exchange.after(operation.begin(), (outcome, failure) -> {
            ResponseMemory memory = exchange.responseMemory();
            if (failure == null && outcome.isEmpty()) {
                KeyErrors.unauthorized(exchange);
                return;
            } else if (failure == null) {
                KeyStore.Result result = outcome.get();
                indexes(exchange, member, result.event().index());
                if (respond(exchange, result, parsed.noValueOnSuccess())) {
                    meters.succeeded(method, System.nanoTime() - start);
                    return;
                }
            } else if (!memory.lacking()) {
                fail(exchange, method, failure);
                return;
            }
            try {
                Runnable again = () -> attempt(exchange, member, operation, parsed, method, start);
                memory.await(() -> exchange.responder().later(again));
            } catch (HttpError e) {
                fail(exchange, method, e);
            }
        });
    }

    private void await(
            Exchange exchange,
            V2Requests member,
            KeyStore store,
            Request request,
            Supplier<CompletableFuture<Boolean>> permitted) {
        exchange.after(store.checkHistory(request), (checked, failure) -> {
            if (failure != null) {
                fail(exchange, "GET", failure);
                return;
            }
            try {
                waiters.add(exchange, store, request, permitted, index -> indexes(exchange, member, index));
            } catch (V2Exception | MemberException | HttpError e) {
                fail(exchange, "GET", e);
            }
        });
    }

    private void fail(Exchange exchange, String method, Throwable failure) {
        meters.failed(method, KeyErrors.status(failure));
        KeyErrors.send(exchange, failure);
    }

    private static void indexes(Exchange exchange, V2Requests member, long index) {
        exchange.json()
                .header("X-Etcd-Index", Long.toUnsignedString(index))
                .header("X-Raft-Index", Long.toUnsignedString(member.raftIndex()))
                .header("X-Raft-Term", Long.toUnsignedString(member.raftTerm()));
    }

    /** Returns false if the response to a read has found no memory, and nothing was sent. */
    static boolean respond(Exchange exchange, KeyStore.Result result, boolean noValueOnSuccess) {
        V2Event event = result.event();
        KeyStore.Values values = result.values();
        String method = exchange.request().method();
        boolean sets = method.equals("PUT") || method.equals("POST");
        int status = event.created() ? 201 : 200;
        // A write has happened, so nothing is reserved for its response.
        boolean read = event.action().equals("get");
        long held = read ? EventEncoder.bytesHeld(event) : 0;
        // Before any encoding: this may be an event loop, which a flood of reads that have to wait must not keep busy.
        if (held > 0 && !exchange.responseMemory().take(held)) {
            return false;
        }
        EventEncoder encoder = new EventEncoder(event, !(sets && noValueOnSuccess));
        encoder.supply(List.of(), values != null && values.hasNext());
        byte[] first = encoder.next(held > 0 ? EventEncoder.PIECE_CHARS : Integer.MAX_VALUE);
        if (encoder.done() && held == 0 && (!read || first.length <= MemoryBudget.SMALL_BYTES)) {
            exchange.respond(status, first);
            return true;
        }
        if (held == 0 && !exchange.responseMemory().take(first.length)) {
            return false;
        }
        HttpResponder.HttpBody body = exchange.stream(status);
        body.write(first);
        body.onWritable(() -> pump(exchange, encoder, values, body));
        return true;
    }

    /** Sends pieces as the connection takes them. */
    private static void pump(
            Exchange exchange, EventEncoder encoder, KeyStore.@Nullable Values values, HttpResponder.HttpBody body) {
        while (body.open() && !encoder.done()) {
            if (values != null && encoder.needsValues()) {
                exchange.after(values.next(), (next, failure) -> {
                    if (failure != null) {
                        exchange.abort();
                    } else {
                        encoder.supply(next, values.hasNext());
                        exchange.responder().later(() -> pump(exchange, encoder, values, body));
                    }
                });
                return;
            }
            if (!body.write(encoder.next(EventEncoder.PIECE_CHARS))) {
                body.onWritable(() -> pump(exchange, encoder, values, body));
                return;
            }
        }

        body.end();
    }

    /** Ends the responses of all waiting clients. */
    @Override
    public void close() {
        waiters.close();
    }
}
