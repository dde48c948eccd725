package dev.quoin.v2.keys;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.auth.AccessControl;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.store.KeyStore;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Serves {@code /v2/keys}. No request holds a thread. */
public final class KeysHandler implements AutoCloseable {

    public static final String PATH = "/v2/keys";

    private final KeyMeters meters;
    private final Waiters waiters = new Waiters();
    private final AtomicLong lastNanos = new AtomicLong();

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
        exchange.after(
                access.mayAccess(
                        exchange.request(), parsed.key(), parsed.request().getRecursive()),
                (allowed, failure) -> {
                    if (failure != null) {
                        KeyErrors.send(exchange, failure);
                    } else if (!allowed) {
                        KeyErrors.unauthorized(exchange);
                    } else if (parsed.waits()) {
                        await(exchange, member, store, parsed.request());
                    } else {
                        execute(exchange, member, store, parsed, start);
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

    private void execute(Exchange exchange, V2Requests member, KeyStore store, KeyRequest parsed, long start) {
        String sent = exchange.request().method();
        String method = sent.equals("GET") && parsed.request().getQuorum() ? "QGET" : sent;
        meters.received(method);
        exchange.after(store.execute(parsed.request()), (event, failure) -> {
            if (failure != null) {
                fail(exchange, method, failure);
            } else {
                meters.succeeded(method, System.nanoTime() - start);
                indexes(exchange, member, event.index());
                respond(exchange, event, parsed.noValueOnSuccess());
            }
        });
    }

    private void await(Exchange exchange, V2Requests member, KeyStore store, Request request) {
        exchange.after(store.checkHistory(request), (checked, failure) -> {
            if (failure != null) {
                fail(exchange, "GET", failure);
                return;
            }
            try {
                waiters.add(exchange, store, request, index -> indexes(exchange, member, index));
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

    static void respond(Exchange exchange, V2Event event, boolean noValueOnSuccess) {
        String method = exchange.request().method();
        boolean sets = method.equals("PUT") || method.equals("POST");
        int status = event.created() ? 201 : 200;
        // A write has happened, so nothing is reserved for its response.
        long held = event.action().equals("get") ? EventEncoder.bytesHeld(event) : 0;
        try {
            if (held == 0) {
                EventEncoder whole = new EventEncoder(event, !(sets && noValueOnSuccess));
                exchange.respondIfFits(status, whole.next(Integer.MAX_VALUE));
                return;
            }
            // Before any encoding: this may be an event loop, which a flood of refused reads must not keep busy.
            exchange.reserve(Charge.Kind.REQUEST, held);
        } catch (HttpError e) {
            KeyErrors.send(exchange, e);
            return;
        }
        EventEncoder encoder = new EventEncoder(event, true);
        HttpResponder.HttpBody body = exchange.stream(status);
        body.write(encoder.next(EventEncoder.PIECE_CHARS));
        body.onWritable(() -> pump(encoder, body));
    }

    /** Sends pieces as the connection takes them. */
    private static void pump(EventEncoder encoder, HttpResponder.HttpBody body) {
        while (body.open() && !encoder.done()) {
            if (!body.write(encoder.next(EventEncoder.PIECE_CHARS))) {
                body.onWritable(() -> pump(encoder, body));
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
