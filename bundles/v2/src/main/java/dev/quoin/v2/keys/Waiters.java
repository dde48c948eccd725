package dev.quoin.v2.keys;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.store.KeyStore;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients that wait for a change. Each holds a connection and some memory, and no thread. Any thread.
 *
 * <p>Each takes 7 KiB in all. Its wait ends with an empty body when the member stops or installs a snapshot, or
 * when the client loses its permission, and
 * etcd's clients then repeat the request with the same {@code waitIndex}.
 */
final class Waiters implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Waiters.class);

    /** The heap that a watch takes beside its request. */
    static final int WAITER_BYTES = 1 << 10;

    /** A stream whose client is this far behind is disconnected; it can resume with {@code waitIndex}. */
    static final int BACKLOG_BYTES_MAX = 8 << 20;

    private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Encoded latest;
    private volatile boolean closed;

    /** An event and its JSON, made once for all its waiters. */
    @SuppressWarnings("ArrayRecordComponent") // the bytes are handed through, never compared
    private record Encoded(V2Event event, byte[] json) {}

    /**
     * Lets a client wait.
     *
     * @param permitted whether the client may still read the key
     * @param headers sets the response's headers, given the index at which the wait begins
     */
    void add(
            Exchange exchange,
            KeyStore store,
            Request request,
            Supplier<CompletableFuture<Boolean>> permitted,
            LongConsumer headers)
            throws V2Exception, MemberException, HttpError {
        exchange.reserve(Charge.Kind.LASTING, WAITER_BYTES + 4L * request.getSerializedSize());
        // Events are charged only while the client has not read them.
        exchange.responder().memory().classify(Charge.Work.SLOW_WATCH);
        Waiter waiter = new Waiter(exchange, request.getStream(), headers);
        PermittedWatcher watcher = new PermittedWatcher(waiter, permitted, exchange.responder()::later);
        waiter.registered(store.watch(request, watcher, watcher::accountsChanged));
        watcher.check();
        exchange.responder().onDisconnect(waiter::ended);
        if (closed) {
            waiter.ended();
        }
    }

    /** Ends all responses without an event, on which etcd's clients ask again. */
    @Override
    public void close() {
        closed = true;
        waiting.forEach(Waiter::ended);
    }

    @SuppressWarnings("ReferenceEquality") // all watchers of a change get the same object
    private byte[] encode(V2Event event) {
        Encoded known = latest;
        if (known == null || known.event != event) {
            known = new Encoded(event, EventEncoder.encode(event));
            latest = known;
        }
        return known.json;
    }

    /** Called on the member's apply thread, which must survive whatever happens to a connection. */
    private final class Waiter implements V2Watcher {
        private final Exchange exchange;
        private final boolean stream;
        private final LongConsumer headers;
        private final AtomicBoolean over = new AtomicBoolean();
        private final AtomicLong backlog = new AtomicLong();
        private volatile HttpResponder.@Nullable HttpBody body;
        private volatile @Nullable V2Watch watch;

        Waiter(Exchange exchange, boolean stream, LongConsumer headers) {
            this.exchange = exchange;
            this.stream = stream;
            this.headers = headers;
        }

        void registered(V2Watch registration) {
            watch = registration;
            if (over.get()) {
                registration.cancel();
            }
        }

        @Override
        public void started(long index) {
            headers.accept(index);
            HttpResponder.HttpBody out = exchange.stream(200);
            body = out;
            waiting.add(this);
            if (over.get()) {
                waiting.remove(this);
                out.end();
            }
        }

        @Override
        public void changed(V2Event event) {
            HttpResponder.HttpBody out = body;
            if (out == null || over.get()) {
                return;
            }
            try {
                byte[] json = encode(event);
                if (!out.write(json) && stream) {
                    behind(out, json.length);
                }
            } catch (RuntimeException e) {
                LOG.debug("failed to send a v2 event", e);
                ended();
            }
        }

        /** The endpoint charges the unread output, and an event that many clients wait for only once. */
        private void behind(HttpResponder.HttpBody out, int bytes) {
            if (backlog.get() > BACKLOG_BYTES_MAX) {
                exchange.responder().abort();
                ended();
            } else if (backlog.getAndAdd(bytes) == 0) {
                out.onWritable(() -> backlog.set(0));
            }
        }

        @Override
        public void ended() {
            if (!over.compareAndSet(false, true)) {
                return;
            }
            waiting.remove(this);

            V2Watch registration = watch;
            HttpResponder.HttpBody out = body;
            if (out == null) {
                return;
            }
            try {
                out.execute(() -> {
                    if (registration != null) {
                        registration.cancel();
                    }
                    out.end();
                });
            } catch (RuntimeException e) {
                LOG.debug("failed to end a v2 watch response", e);
            }
        }
    }
}
