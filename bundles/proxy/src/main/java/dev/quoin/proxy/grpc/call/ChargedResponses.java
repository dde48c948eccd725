package dev.quoin.proxy.grpc.call;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * Charges the cluster's responses to the memory budget while they arrive, and cancels a call whose response does not fit. The
 * charge ends when the response has been handed on: the endpoint then charges it until the client has read it.
 */
public final class ChargedResponses implements ClientInterceptor {
    /** The memory of the client's call, for which a call to the cluster is made. */
    static final Context.Key<Charge> CLIENT = Context.key("quoin-client-memory");

    /** A response is there as frames and as a message, then as a message and as frames for the client. */
    private static final int COPIES = 2;

    private final MemoryBudget budget;

    public ChargedResponses(MemoryBudget budget) {
        this.budget = budget;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Charge client = CLIENT.get();
        Charge memory =
                client == null ? budget.account().open(Charge.Kind.REQUEST) : client.sibling(Charge.Kind.REQUEST);
        Context.CancellableContext context = Context.current().withCancellation();
        Context previous = context.attach();
        try {
            return new Call<>(
                    next.newCall(method, options.withStreamTracerFactory(new Arrivals(memory, context, method))),
                    previous,
                    memory,
                    context,
                    method.getType().serverSendsOneMessage());
        } finally {
            context.detach(previous);
        }
    }

    /** Hears of a response's bytes as the transport takes them. */
    private static final class Arrivals extends ClientStreamTracer.Factory {
        private final Charge memory;
        private final Context.CancellableContext context;
        private final MethodDescriptor<?, ?> method;

        Arrivals(Charge memory, Context.CancellableContext context, MethodDescriptor<?, ?> method) {
            this.method = method;
            this.memory = memory;
            this.context = context;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    long more = COPIES * bytes;
                    if (!context.isCancelled() && !charge(more)) {
                        context.cancel(refusal(more).asRuntimeException());
                    }
                }
            };
        }

        /** A range can be read again. The outcome of a write, or a stream, is given up only when the budget is overdrawn. */
        private boolean charge(long more) {
            boolean small = memory.bytes() + more <= MemoryBudget.SMALL_BYTES / 4;
            if (small || (!isRange() && memory.couldHold(more) && !memory.isOverdrawn())) {
                memory.add(more);
                return true;
            }
            return memory.tryAdd(more);
        }

        private Status refusal(long more) {
            String reason = memory.refusal(more);
            if (!method.getType().clientSendsOneMessage() && memory.couldHold(more)) {
                return Status.UNAVAILABLE.withDescription(reason);
            }
            boolean mayWrite = !isRange() && method.getType().serverSendsOneMessage();
            return Status.RESOURCE_EXHAUSTED.withDescription(mayWrite ? reason + Charge.RESPONSE_DROPPED : reason);
        }

        private boolean isRange() {
            return method.getFullMethodName().equals(KVGrpc.getRangeMethod().getFullMethodName());
        }
    }

    private static final class Call<Q, R> extends ForwardingClientCall.SimpleForwardingClientCall<Q, R> {
        private final Charge memory;
        private final Context.CancellableContext context;
        private final boolean oneResponse;

        /** Calls that a listener starts must not end with this call's context. */
        private final Context caller;

        Call(
                ClientCall<Q, R> call,
                Context caller,
                Charge memory,
                Context.CancellableContext context,
                boolean oneResponse) {
            super(call);
            this.caller = caller;
            this.memory = memory;
            this.context = context;
            this.oneResponse = oneResponse;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new ForwardingClientCallListener.SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(R response) {
                            long bytes = memory.bytes();
                            caller.run(() -> super.onMessage(response));
                            if (!oneResponse) {
                                memory.add(-bytes);
                            }
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            try (memory) {
                                caller.run(() -> super.onClose(status, trailers));
                            } finally {
                                context.cancel(null);
                            }
                        }
                    },
                    headers);
        }
    }
}
