package dev.quoin.proxy.grpc.call;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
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
 * Charges the cluster's responses to the memory budget while they arrive, and cancels a call whose response does not
 * fit. The charge ends when the response has been handed on: the endpoint then charges it until the client has read it.
 *
 * <p>A response is charged once: it is on the heap once and in direct memory once, and the budget is a part of each.
 *
 * <p>The proxy holds a response whole, which is why one is limited to 70 % of the budget.
 */
public final class ChargedResponses implements ClientInterceptor {
    /** The memory of the client's call, for which a call to the cluster is made. */
    static final Context.Key<Charge> CLIENT = Context.key("quoin-client-memory");

    /** The memory for the response to a read, which {@link RepeatedReads} sends again if that is too little. */
    static final Context.Key<Charge> READ = Context.key("quoin-read-memory");

    /** While a single response is handed on: its memory. */
    static final Context.Key<Charge> ARRIVED = Context.key("quoin-response-memory");

    /** Why a read was canceled that will fit later. */
    static final class NoRoom extends Exception {
        private static final long serialVersionUID = 1L;

        /** What had arrived of the response. */
        final long bytes;

        NoRoom(long bytes) {
            super("no memory for the response yet", null, false, false);
            this.bytes = bytes;
        }
    }

    private final MemoryBudget budget;

    public ChargedResponses(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Opens a charge for a response, on the account of the client that it is for. */
    static Charge open(MemoryBudget budget, Context context) {
        Charge client = CLIENT.get(context);
        return client == null ? budget.account().open(Charge.Kind.RESPONSE) : client.sibling(Charge.Kind.RESPONSE);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Charge ofRead = READ.get();
        Charge memory = ofRead == null ? open(budget, Context.current()) : ofRead;
        Context.CancellableContext context = Context.current().withCancellation();
        Context previous = context.attach();
        try {
            return new Call<>(
                    next.newCall(
                            method,
                            options.withStreamTracerFactory(new Arrivals(memory, context, method, ofRead != null))),
                    previous.withValue(READ, null),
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
        private final boolean repeatable;

        Arrivals(Charge memory, Context.CancellableContext context, MethodDescriptor<?, ?> method, boolean repeatable) {
            this.method = method;
            this.memory = memory;
            this.context = context;
            this.repeatable = repeatable;
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                private long arrived;

                @Override
                public void inboundWireSize(long bytes) {
                    arrived += bytes;
                    // A read that has waited is charged in advance.
                    long more = repeatable ? arrived - memory.bytes() : bytes;
                    if (more > 0 && !context.isCancelled() && !charge(more)) {
                        context.cancel(failure(more).asRuntimeException());
                    }
                }
            };
        }

        /** A read can be sent again. The outcome of a write, or a stream, is given up only when the budget is overdrawn. */
        private boolean charge(long more) {
            boolean small = memory.bytes() + more <= MemoryBudget.SMALL_BYTES / 4;
            if (small || (!repeatable && memory.couldHold(more) && !memory.isOverdrawn())) {
                memory.add(more);
                return true;
            }
            return memory.tryAdd(more);
        }

        private Status failure(long more) {
            boolean fitsLater = memory.couldHold(more);
            if (repeatable && fitsLater) {
                return Status.UNAVAILABLE.withCause(new NoRoom(memory.bytes() + more));
            }
            if (!repeatable && method.getType().serverSendsOneMessage()) {
                // It may be that of a write, which must be neither taken for refused nor repeated.
                return Status.UNKNOWN.withDescription(memory.dropped());
            }
            return (fitsLater ? Status.UNAVAILABLE : Status.RESOURCE_EXHAUSTED).withDescription(memory.refusal(more));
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
                                caller.withValue(ARRIVED, memory).run(() -> super.onClose(status, trailers));
                            } finally {
                                context.cancel(null);
                            }
                        }
                    },
                    headers);
        }
    }
}
