package dev.quoin.client.connection;

import static dev.quoin.common.errors.UnprintableException.printable;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One call, made of attempts. It holds back the caller's messages until an endpoint and a token are available, and keeps a
 * single request until the first response, so that it can be sent again.
 *
 * <p>All state belongs to {@link #serial}, which runs tasks in order on the threads that submit them.
 */
final class FailoverCall<Q, R> extends ClientCall<Q, R> {
    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int TOKEN_RENEWALS_MAX = 3;
    private static final int AUTH_RACES_MAX = 100;
    private static final Status ABANDONED = Status.UNAVAILABLE.withDescription("the member does not answer");

    private enum Phase {
        WAITING,
        ANSWERED,
        ABANDONED,
        CLOSED
    }

    private final FailoverChannel channel;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final boolean repeatable;
    private final CallLimits limits;
    private final SynchronizationContext serial =
            new SynchronizationContext((thread, failure) -> abort(printable(failure)));
    private final List<Q> messages = new ArrayList<>(1);
    private final long started = System.nanoTime();
    private Metadata headers = new Metadata();
    private @Nullable Listener<R> listener;
    private volatile @Nullable ClientCall<Q, R> delegate;
    private volatile @Nullable Status localStatus;
    private volatile @Nullable Q firstMessage;
    private Endpoints.@Nullable Waiter waiter;
    private long waitingSince;
    private long requested;
    private boolean halfClosed;
    private boolean ended;
    private boolean unconnected;
    private int attempts;
    private int renewals;
    private final AtomicInteger abandoned = new AtomicInteger();

    FailoverCall(FailoverChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        this.channel = channel;
        this.method = method;
        this.options = options;
        limits = new CallLimits(options);
        repeatable = RetryPolicy.isRepeatable(method, options);
    }

    @Override
    public void start(Listener<R> responses, Metadata requestHeaders) {
        serial.execute(() -> {
            listener = responses;
            headers = requestHeaders;
            authenticate();
        });
    }

    private void authenticate() {
        if (ended) {
            return;
        }
        waitingSince = System.nanoTime();
        CompletableFuture<String> token = channel.tokens.forCall(method, headers);
        if (token.isDone()) {
            connect(token);
            return;
        }
        limits.beginUnboundedWait(channel.transport, CallLimits.UNAUTHENTICATED, this::stopWaiting);
        Calls.onDone(token, (value, failure) -> serial.execute(() -> connect(token)));
    }

    private void stopWaiting(Status status) {
        serial.execute(() -> fail(status));
    }

    private void connect(CompletableFuture<String> token) {
        if (ended) {
            return;
        }
        if (channel.endpoints.isClosed()) {
            fail(Calls.CLIENT_CLOSED);
            return;
        }
        int copies = options.getOption(Calls.EARLIER_COPIES);
        Endpoint endpoint = copies == 0 ? channel.endpoints.connected() : channel.endpoints.connectedAfter(copies);
        long remaining = remainingNanos();
        if (endpoint != null
                && !repeatable
                && channel.endpoints.monitor.needsProbe(endpoint, waitingSince, remaining)) {
            limits.beginWait(CallLimits.UNCHECKED, this::stopWaiting);
            waiter = channel.endpoints.awaitProbe(endpoint, remaining, () -> serial.execute(() -> connect(token)));
        } else if (endpoint != null || remaining <= 0 || token.isCompletedExceptionally()) {
            // Without a connection the attempt fails, and its status says why.
            unconnected = endpoint == null;
            attempt(endpoint == null ? channel.endpoints.current() : endpoint, token);
        } else {
            limits.beginWait(CallLimits.UNCONNECTED, this::stopWaiting);
            waiter = channel.endpoints.awaitConnection(remaining, () -> serial.execute(() -> connect(token)));
        }
    }

    private long remainingNanos() {
        return Math.min(channel.failoverNanos - (System.nanoTime() - started), limits.remainingNanos());
    }

    private void attempt(Endpoint endpoint, CompletableFuture<String> token) {
        limits.endWait();
        Metadata sent = new Metadata();
        sent.merge(headers);
        try {
            if (!token.join().isEmpty()) {
                sent.put(Tokens.HEADER, token.join());
            }
        } catch (CompletionException e) {
            Status status = Status.fromThrowable(e);
            // A token file is empty for a moment while it is rewritten in place. The owner of a stream retries by
            // itself.
            if (SuppliedTokens.isFailure(status.getDescription())
                    && method.getType().clientSendsOneMessage()
                    && renewals++ < TOKEN_RENEWALS_MAX) {
                authenticate();
            } else {
                fail(status);
            }
            return;
        }
        attempts++;
        AttemptProgress progress = new AttemptProgress(endpoint);
        SendTracer tracer = new SendTracer(bytes -> progress.part(firstMessage, bytes));
        Context previous = limits.context.attach();
        ClientCall<Q, R> call;
        try {
            call = endpoint.channel.newCall(
                    method, channel.transport.withCallbacks(options).withStreamTracerFactory(tracer));
        } finally {
            limits.context.detach(previous);
        }
        Attempt attempt = new Attempt(progress, token, call, tracer);
        if (channel.endpoints.monitor.isProbing()) {
            endpoint.attempts.add(attempt);
        }
        channel.endpoints.monitor.start();
        call.start(attempt, sent);
        delegate = call;
        if (requested > 0) {
            call.request((int) Math.min(requested, Integer.MAX_VALUE));
        }
        messages.forEach(call::sendMessage);
        if (halfClosed) {
            call.halfClose();
        }
        if (!method.getType().clientSendsOneMessage()) {
            messages.clear();
        }
    }

    @Override
    public void request(int count) {
        serial.execute(() -> {
            requested += count;
            if (delegate != null) {
                delegate.request(count);
            }
        });
    }

    @Override
    public void sendMessage(Q message) {
        serial.execute(() -> {
            if (message instanceof MessageLite sized && sized.getSerializedSize() > channel.maxSendBytes) {
                end(Status.RESOURCE_EXHAUSTED.withDescription("trying to send message larger than max ("
                        + sized.getSerializedSize() + " vs. " + channel.maxSendBytes + ")"));
            }
            firstMessage = firstMessage == null ? message : firstMessage;
            channel.probes.sent(method, message, headers);
            if (!ended && (delegate == null || method.getType().clientSendsOneMessage())) {
                messages.add(message);
            }
            if (!ended && delegate != null) {
                delegate.sendMessage(message);
            }
        });
    }

    @Override
    public void halfClose() {
        serial.execute(() -> {
            halfClosed = true;
            if (!ended && delegate != null) {
                delegate.halfClose();
            }
        });
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        serial.execute(() -> end(Status.CANCELLED.withDescription(message).withCause(cause)));
    }

    private void end(Status status) {
        ClientCall<Q, R> call = delegate;
        if (call == null) {
            fail(status);
        } else if (!ended) {
            ended = true;
            localStatus = status;
            call.cancel("cancelled by the client", status.getCause());
        }
    }

    @Override
    public boolean isReady() {
        ClientCall<Q, R> call = delegate;
        return call != null && call.isReady();
    }

    private void abort(Throwable failure) {
        cancel("the call failed in the client: " + failure, failure);
    }

    /** Ends the call while no attempt is running. */
    private void fail(Status status) {
        if (!ended && delegate == null) {
            ended = true;
            limits.endWait();
            if (waiter != null) {
                waiter.wake();
            }
            close(status, new Metadata());
        }
    }

    /** Blocking stubs wait on the executor of the call's options, so the listener must be called there. */
    private void close(Status status, Metadata trailers) {
        Listener<R> responses = listener;
        if (responses != null) {
            Executor executor = options.getExecutor() == null ? channel.transport::dispatch : options.getExecutor();
            executor.execute(limits.context.wrap(() -> responses.onClose(status, trailers)));
        }
    }

    private final class Attempt extends Listener<R> implements OpenAttempt {
        private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
        private final AttemptProgress progress;
        private final CompletableFuture<String> token;
        private final Listener<R> responses = requireNonNull(listener);
        private final ClientCall<Q, R> call;
        private final SendTracer tracer;
        private volatile @Nullable Metadata responseHeaders;
        private boolean answered;

        Attempt(AttemptProgress progress, CompletableFuture<String> token, ClientCall<Q, R> call, SendTracer tracer) {
            this.progress = progress;
            this.token = token;
            this.call = call;
            this.tracer = tracer;
        }

        @Override
        public long started() {
            return progress.started;
        }

        @Override
        public boolean awaitsResponse() {
            return phase.get() == Phase.WAITING
                    && firstMessage != null
                    && !AttemptProgress.mayWait(method, firstMessage);
        }

        @Override
        public boolean isLogin() {
            return Tokens.isLogin(method);
        }

        @Override
        public int requestBytes() {
            return firstMessage instanceof MessageLite sized ? sized.getSerializedSize() : 0;
        }

        @Override
        public void abandon() {
            boolean reopened = RetryPolicy.isReopened(method);
            // After the headers, the member has done the work.
            boolean resent = responseHeaders == null
                    && abandoned.get() <= channel.endpoints.names().size();
            if ((repeatable || options.getOption(Calls.RECONCILED))
                    && (reopened || resent)
                    && (phase.compareAndSet(Phase.WAITING, Phase.ABANDONED)
                            || (reopened && phase.compareAndSet(Phase.ANSWERED, Phase.ABANDONED)))) {
                serial.execute(() -> call.cancel(ABANDONED.getDescription(), null));
            }
        }

        @Override
        public void onHeaders(Metadata received) {
            responseHeaders = received;
        }

        @Override
        public void onMessage(R message) {
            if (phase.compareAndExchange(Phase.WAITING, Phase.ANSWERED) == Phase.ABANDONED) {
                return;
            }
            progress.message(firstMessage, message);
            channel.endpoints.firstConnection.answered();
            if (!answered) {
                answered = true;
                channel.probes.answered(firstMessage, headers, message);
                responses.onHeaders(responseHeaders == null ? new Metadata() : responseHeaders);
            }
            responses.onMessage(message);
        }

        @Override
        public void onReady() {
            // This may come before start() has returned, and the listener will ask isReady().
            delegate = call;
            responses.onReady();
        }

        @Override
        public void onClose(Status received, Metadata trailers) {
            progress.endpoint.attempts.remove(this);
            boolean moved = phase.getAndSet(Phase.CLOSED) == Phase.ABANDONED;
            Status remote = moved ? ABANDONED : RetryPolicy.normalize(method, received);
            Status status = localStatus == null ? remote : localStatus;
            if (RetryPolicy.blamesEndpoint(status)) {
                progress.endpoint.callFailed = true;
                channel.endpoints.failed(progress.endpoint);
            }
            boolean renewed = Tokens.isRejection(status.getDescription()) && channel.tokens.invalidate(token);
            if (status.isOk() || answered || !method.getType().clientSendsOneMessage()) {
                responses.onClose(status, trailers);
            } else {
                serial.execute(() -> retryOrClose(status, trailers, renewed, moved));
            }
        }

        /** gRPC only knows that the attempt began too late, and not that the call had waited for a connection. */
        private Status explained(Status status) {
            return status.getCode() == Status.Code.DEADLINE_EXCEEDED && unconnected && attempts == 1 && !tracer.sent
                    ? status.withDescription(CallLimits.UNCONNECTED.getDescription())
                    : status;
        }

        private void retryOrClose(Status status, Metadata trailers, boolean renewed, boolean moved) {
            delegate = null;
            int endpoints = channel.endpoints.names().size();
            if (!ended && moved && repeatable) {
                abandoned.incrementAndGet();
                authenticate();
            } else if (!ended && renewed && renewals++ < TOKEN_RENEWALS_MAX) {
                authenticate();
            } else if (!ended && Tokens.lostRace(status, token.join(), headers) && attempts < AUTH_RACES_MAX) {
                authenticate();
            } else if (!ended
                    && RetryPolicy.mayRetry(repeatable, status, tracer.sent || !tracer.attached, endpoints)
                    && (remainingNanos() > BACKOFF_NANOS || (attempts < endpoints && tracer.sent))) {
                waiter = channel.endpoints.pause(
                        attempts % endpoints == 0 ? BACKOFF_NANOS : 0,
                        () -> serial.execute(FailoverCall.this::authenticate));
            } else {
                ended = true;
                close(explained(status), trailers);
            }
        }
    }
}
