package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.endpoint.connection.HostDelays;
import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.Spool;
import dev.quoin.endpoint.connection.StallTimer;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One request from its head to the end of its body, over any transport. The body is collected within the listener's limits,
 * or handed on in parts to a {@link StreamingHttpHandler}. While the request waits for the member, its body is collected;
 * while it waits for memory, its body is not read, or is spooled. Confined to the connection's event loop.
 */
final class IncomingRequest implements CallScope.Call {
    private final Transport transport;
    private final HttpRequest head;
    private final long headBytes;
    private final TransferLimits limits;
    private final HttpExchange exchange;
    private final Router router;
    private final ReadinessGate gate;
    private final RequestMemory memory;
    private final StallTimer timer;
    private final SpooledBody spooled;
    private final List<byte[]> parts = new ArrayList<>(1);
    private @Nullable UploadFlow upload;
    private ReadinessGate.@Nullable Waiter waiter;
    private @Nullable CallScope scope;
    private long size;
    private long progress;
    private int excusedSeconds;
    private boolean routed;
    private boolean complete;
    private boolean closed;

    IncomingRequest(HttpSite site, Transport transport, RequestHead head) {
        this.transport = transport;
        this.head = head.message();
        this.headBytes = head.size();
        this.limits = site.limits();
        var parsed = Router.parse(site, transport, head);
        Charge own = limits.account(transport.channel()).open(limits.kind(), Router.isEssential(site, parsed));
        own.classify(Router.work(parsed));
        this.memory = new RequestMemory(own, this::granted, limits.drain().request());
        this.spooled = new SpooledBody(this, limits.spool());
        this.exchange = new HttpExchange(site, transport, head, memory, this::release);
        this.router = new Router(site, transport, head, parsed, exchange, this::enter);
        this.gate = site.paths().gate();
        this.timer = new StallTimer(transport.channel().eventLoop(), limits::currentStallMillis, this::stalled);
        timer.excuseIf(this::stallsForASecond);
    }

    HttpExchange exchange() {
        return exchange;
    }

    /** Whether the client has sent all of the request. */
    boolean complete() {
        return complete;
    }

    /** Whether the body goes to its handler in parts. */
    boolean streamed() {
        return upload != null;
    }

    /** Whether the request waits for memory. */
    boolean waits() {
        return memory.waits();
    }

    /** Whether no more of the body is to be read for now. */
    boolean paused() {
        return (memory.waits() && !spooled.isOpen()) || (upload != null && upload.paused());
    }

    /** The most that the client has yet to send of a large body that waits for memory; otherwise 0. */
    long heldBackBytes() {
        long rest = memory.waits() && routed && !closed && !exchange.answered() ? lengthMax() - size : 0;
        return rest < Spool.REQUEST_BYTES_MIN ? 0 : rest;
    }

    /** Routes the request; {@link #part} follows at least once. Returns false if it has been answered already. */
    boolean begin() {
        if (!router.admit()) {
            return false;
        }
        if (!memory.admit(headBytes)) {
            refuse();
        } else if (!memory.waits() && !waitsAtGate()) {
            route();
        }
        watch();
        return !exchange.answered();
    }

    /** Holds the request at the gate if necessary. Returns true if it is held, or has been answered. */
    private boolean waitsAtGate() {
        if (router.waits()) {
            waiter = gate.hold(loop(), router::waits, this::passGate);
        }
        return waiter != null || exchange.answered();
    }

    private void passGate() {
        waiter = null;
        routed = false;
        if (!exchange.answered() && !memory.waits()) {
            route();
            watch();
        }
    }

    /** Finds the handler, and passes it the body collected so far if it streams or the body is complete. */
    private void route() {
        routed = true;
        // Copied before the handler is called, because a response clears the parts.
        List<byte[]> collected = List.copyOf(parts);
        HttpUpload receiver = router.beginUpload();
        if (receiver != null) {
            parts.clear();
            memory.uncollect();
            UploadFlow flow = new UploadFlow(
                    transport, receiver, memory.open(Charge.Kind.WAITING), this::resumed, this::refuseUpload);
            upload = flow;
            if (closed) {
                flow.abort(new IOException("answered before the end"));
            }
            for (int i = 0; i < collected.size(); i++) {
                flow.part(collected.get(i), complete && i == collected.size() - 1);
            }
        } else if (HttpUtil.getContentLength(head, 0L) > limits.bodyBytesMax()) {
            tooLarge();
        } else if (complete && !exchange.answered()) {
            router.dispatch(body());
        } else if (!exchange.answered()) {
            expectBody(HttpUtil.getContentLength(head, 0L));
        }
    }

    private void expectBody(long length) {
        if (length > 0 && !memory.expect(length)) {
            refuse();
        }
    }

    /** Called, on any thread, when the memory that the request waits for has been charged. */
    private void granted() {
        if (loop().isShuttingDown()) {
            return;
        }
        loop().execute(() -> {
            if (memory.waits() && !closed) {
                memory.granted();
                proceed();
                spooled.replay();
                resumed();
            }
        });
    }

    private void proceed() {
        if (exchange.answered()) {
            return;
        }
        if (!memory.collected(size, parts.size(), lengthMax())) {
            refuse();
        } else if (routed) {
            dispatchIfComplete();
        } else if (waiter == null && !memory.waits() && !waitsAtGate()) {
            route();
        }
    }

    void refuse() {
        router.refuse(memory.refusal());
    }

    private void refuseUpload(String reason) {
        if (exchange.answered()) {
            transport.abort();
        } else {
            router.refuse(reason);
        }
    }

    /** Takes the next bytes of the body. */
    void part(byte[] bytes, boolean last) {
        if (spooled.isOpen()) {
            limits.delays().record(transport.channel());
            spooled.add(bytes, last);
        } else {
            take(bytes, last);
        }
    }

    /** Takes bytes that come from the client or from the spool. */
    void take(byte[] bytes, boolean last) {
        complete = last;
        progress += bytes.length;
        if (upload != null) {
            upload.part(bytes, last);
        } else if (!exchange.answered()) {
            collect(bytes);
        }
        watch();
    }

    /** Answers 400 because the body cannot be decoded. */
    void malformed(Throwable cause) {
        if (upload != null) {
            upload.abort(cause);
        }
        exchange.fail(400, "400 Bad Request\n");
    }

    /** Releases the request, after its response has been sent or its client has disconnected. */
    void close(boolean responded) {
        if (closed) {
            return;
        }
        closed = true;
        release();
        if (upload != null) {
            upload.abort(new IOException(responded ? "answered before the end" : "unexpected EOF"));
        }
        exchange.disconnected();
        memory.close();
        if (scope != null) {
            scope.leave(this);
        }
    }

    private boolean enter(CallScope ofHandler) {
        scope = ofHandler;
        return ofHandler.enter(this);
    }

    @Override
    public EventExecutor loop() {
        return transport.channel().eventLoop();
    }

    /** Always true: a deactivated handler ends its own streams, with a final message to the client. */
    @Override
    public boolean drains() {
        return true;
    }

    @Override
    public void end() {
        if (!exchange.ended()) {
            transport.abort();
            close(false);
        } else if (scope != null) {
            scope.leave(this);
        }
    }

    private void collect(byte[] bytes) {
        size += bytes.length;
        if (size > limits.bodyBytesMax()) {
            tooLarge();
        } else if (!memory.collected(size, parts.size() + 1, lengthMax())) {
            refuse();
        } else {
            parts.add(bytes);
            dispatchIfComplete();
        }
    }

    private void dispatchIfComplete() {
        if (complete && waiter == null && !memory.waits() && !waitsAtGate()) {
            router.dispatch(body());
        }
    }

    private byte[] body() {
        byte[] body = parts.size() == 1 ? parts.get(0) : new byte[(int) size];
        if (parts.size() > 1) {
            int at = 0;
            for (byte[] part : parts) {
                System.arraycopy(part, 0, body, at, part.length);
                at += part.length;
            }
        }
        parts.clear();
        memory.whole(size);
        return body;
    }

    private long lengthMax() {
        return complete ? size : HttpUtil.getContentLength(head, (long) limits.bodyBytesMax());
    }

    void tooLarge() {
        limits.meters().refused(Limit.REQUEST_SIZE);
        exchange.fail(413, "request body is larger than " + limits.bodyBytesMax() + " bytes\n");
    }

    /** Updates the stall timer. It stops once the response has begun: a watch's request stream may then stay silent. */
    private void watch() {
        spooled.watch();
        if (closed || exchange.answered() || complete || memory.waits() || paused()) {
            timer.cancel();
        } else if (progress >= TransferLimits.PROGRESS_BYTES_MIN
                || !limits.budget().isShort()) {
            progress = 0;
            excusedSeconds = 0;
            timer.restart();
        } else {
            timer.run(true);
        }
    }

    void resumed() {
        watch();
        transport.resumeReading();
    }

    private void release() {
        spooled.close();
        timer.cancel();
        if (waiter != null) {
            waiter.cancel();
            waiter = null;
        }
        parts.clear();
    }

    /** Reports the stall to the spool, and returns whether this member may have caused it. */
    private boolean stallsForASecond() {
        limits.spool().transferStalled();
        return limits.delays().isRecent(transport.channel()) && excusedSeconds++ < HostDelays.EXCUSED_SECONDS_MAX;
    }

    private void stalled() {
        limits.meters().refused(Limit.REQUEST_STALL);
        if (upload == null) {
            exchange.fail(408, "timed out reading the request body\n");
        } else {
            transport.abort();
        }
    }
}
