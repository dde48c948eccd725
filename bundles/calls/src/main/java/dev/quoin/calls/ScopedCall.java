package dev.quoin.calls;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.CallTypes;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.EtcdError;
import dev.quoin.common.errors.SafeCaller;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener between the transport and a gRPC service. It holds the call at the {@link ReadinessGate} before starting
 * the service, and ends it if the service throws or its bundle stops. No message is requested while the call is held,
 * and none is decoded before the memory budget has room for it. Confined to the call's event loop.
 */
final class ScopedCall<Q, R> extends ServerCall.Listener<Q> implements CallScope.Call {
    private static final Logger LOG = LoggerFactory.getLogger(ScopedCall.class);
    private static final Status STOPPED = Status.UNAVAILABLE.withDescription(EtcdError.STOPPED.text());
    private static final Status FAILED = Status.UNKNOWN.withDescription("the service failed; see the member's log");

    private final ServerCall<Q, R> call;
    private final CallScope scope;
    private final CallMemory memory;

    /** True for an in-process call, which has no transport to close {@link #memory}. */
    private final boolean ownsMemory;

    private final EventExecutor loop =
            Objects.requireNonNullElse(ThreadExecutorMap.currentExecutor(), ImmediateEventExecutor.INSTANCE);

    private volatile ReadinessGate.@Nullable Waiter waiter;

    /** The service's listener; null before the service starts and after the call ends. */
    private ServerCall.@Nullable Listener<Q> listener;

    /**
     * Events queued while the call waits for memory to decode a request, or while it is resumed from the gate. Both
     * happen outside grpc's serializing executor, so a message could otherwise arrive inside the service's own
     * {@code request()} call.
     */
    private @Nullable Queue<Runnable> postponed;

    private boolean halfClosed;
    private boolean waitsToDecode;

    private ScopedCall(ServerCall<Q, R> call, CallScope scope) {

        this.scope = scope;
        Supplier<@Nullable CallMemory> transport = call.getAttributes().get(CallMemory.OF_NEW_CALL);
        // The context has the memory already if an outer ScopedCall waited for this service to be replaced.
        CallMemory given = CallMemory.KEY.get();
        CallMemory own = given == null && transport != null ? transport.get() : null;
        this.call = own == null ? call : new ChargedCall<>(call, own);
        if (own != null) {
            given = own;
        }
        ownsMemory = given == null;
        memory = given == null
                ? new CallMemory(MemoryBudget.PROCESS.account(), CallKind.of(call.getMethodDescriptor()))
                : given;
    }

    /** @param waits whether a call has to wait at the gate */
    static <Q, R> ServerMethodDefinition<Q, R> wrap(
            ServerMethodDefinition<Q, R> method, CallScope scope, ReadinessGate gate, BooleanSupplier waits) {
        ServerCallHandler<Q, R> service = method.getServerCallHandler();
        return method.withServerCallHandler((call, headers) -> {
            ScopedCall<Q, R> scoped = new ScopedCall<>(LoginCall.wrap(call), scope);
            Context context = Context.current().withValue(CallMemory.KEY, scoped.memory);
            if (scoped.ownsMemory && !scoped.memory.admitInProcess()) {
                scoped.refuse(scoped.memory.call(), 0);
            } else if (!scope.enter(scoped)) {
                scoped.close(STOPPED);
            } else if (waits.getAsBoolean()) {
                scoped.waiter = gate.hold(scoped.loop, waits, context.wrap(() -> scoped.resume(service, headers)));
            } else {
                context.run(() -> scoped.start(service, headers));
            }
            return scoped;
        });
    }

    private void resume(ServerCallHandler<Q, R> service, Metadata headers) {
        waiter = null;
        Queue<Runnable> events = new ArrayDeque<>();
        if (call.isReady()) {
            events.add(() -> deliver(ServerCall.Listener::onReady));
        }
        if (halfClosed) {
            events.add(() -> deliver(ServerCall.Listener::onHalfClose));
        }
        postponed = events;
        start(service, headers);
        runPostponed();
    }

    private void runPostponed() {
        Queue<Runnable> events = postponed;
        while (events != null && !waitsToDecode && !events.isEmpty()) {
            events.remove().run();
        }
        if (!waitsToDecode) {
            postponed = null;
        }
    }

    private void start(ServerCallHandler<Q, R> service, Metadata headers) {
        scope.calling();
        try {
            SafeCaller.run(
                    () -> CallContext.start(memory.call(), () -> listener = service.startCall(call, headers)),
                    this::failed);
        } finally {
            scope.returned();
        }
    }

    @Override
    public void onMessage(Q message) {
        forward(service -> receive(service, message));
    }

    private void receive(ServerCall.Listener<Q> service, Q message) {
        if (message instanceof EncodedRequest.Unreadable unreadable) {
            close(unreadable.reason());
            return;
        }
        if (!(message instanceof EncodedRequest request)) {
            service.onMessage(message);
            return;
        }
        long more = memory.decoding(request);
        Context context = Context.current();
        switch (memory.chargeDecoded(more, () -> later(context.wrap(() -> granted(request))))) {
            case CHARGED -> decode(service, request);
            case REFUSED -> refuse(memory.messages(), more);
            case WAITS -> {
                waitsToDecode = true;
                postponed = postponed == null ? new ArrayDeque<>() : postponed;
            }
        }
    }

    private void later(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    private void granted(EncodedRequest request) {
        waitsToDecode = false;
        deliver(service -> decode(service, request));
        runPostponed();
    }

    @SuppressWarnings("unchecked") // the method's own marshaller decodes it
    private void decode(ServerCall.Listener<Q> service, EncodedRequest request) {
        if (!memory.keep()) {
            refuse(memory.call(), 0);
            return;
        }
        Q decoded;
        try {
            decoded = (Q) request.decode();
        } catch (StatusRuntimeException e) {
            close(e.getStatus());
            return;
        }
        CallTypes.reclassify(memory.call(), decoded);
        service.onMessage(decoded);
        memory.taken();
    }

    private void refuse(Charge charge, long more) {
        close(Status.RESOURCE_EXHAUSTED.withDescription(Refusals.reason(charge, more)));
    }

    @Override
    public void onHalfClose() {
        halfClosed = true;
        forward(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onReady() {
        forward(ServerCall.Listener::onReady);
    }

    @Override
    public void onCancel() {
        finish(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        finish(ServerCall.Listener::onComplete);
    }

    @Override
    public EventExecutor loop() {
        return loop;
    }

    @Override
    public boolean drains() {
        return waiter == null && call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
    }

    @Override
    public void end() {
        close(STOPPED);
    }

    private void forward(Consumer<ServerCall.Listener<Q>> event) {
        if (postponed == null) {
            deliver(event);
        } else {
            postponed.add(() -> deliver(event));
        }
    }

    private void deliver(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> service = listener;
        scope.calling();
        try {
            SafeCaller.run(
                    () -> {
                        if (service != null) {
                            event.accept(service);
                        }
                    },
                    this::failed);
        } finally {
            scope.returned();
        }
    }

    private void failed(Throwable cause) {
        scope.counter().failed(cause);
        log(cause);
        close(FAILED);
    }

    /** Closes the call with a status. The service sees a cancellation by the client. */
    private void close(Status status) {
        // call.close may invoke onComplete at once, but the service must get onCancel instead.
        ServerCall.Listener<Q> service = listener;
        listener = null;
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException e) {
            LOG.debug("the service has closed the call already", e);
        }
        listener = service;
        release(ServerCall.Listener::onCancel);
    }

    private void finish(Consumer<ServerCall.Listener<Q>> event) {
        if (postponed == null || waitsToDecode) {
            release(event);
        } else {
            postponed.add(() -> release(event));
        }
    }

    private void release(Consumer<ServerCall.Listener<Q>> event) {
        ServerCall.Listener<Q> service = listener;
        listener = null;
        ReadinessGate.Waiter waiting = waiter;
        waiter = null;
        try {
            SafeCaller.run(
                    () -> {
                        if (waiting != null) {
                            waiting.cancel();
                        }
                        if (service != null) {
                            event.accept(service);
                        }
                    },
                    this::log);
        } finally {
            scope.leave(this);
            if (ownsMemory) {
                memory.close();
            }
        }
    }

    private void log(Throwable cause) {
        LOG.atError()
                .addKeyValue("method", call.getMethodDescriptor().getFullMethodName())
                .setCause(cause)
                .log("a gRPC service failed");
    }
}
