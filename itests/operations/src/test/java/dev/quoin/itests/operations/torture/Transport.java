package dev.quoin.itests.operations.torture;

import com.google.protobuf.Message;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/** Carries v3 calls to one member. A failure is a {@link StatusRuntimeException}, with a cause if the connection failed. */
interface Transport extends AutoCloseable {
    /** How long a client waits for an answer. Running into it is never a violation. */
    Duration TIMEOUT = Duration.ofSeconds(5);

    /** A Lock call waits for its turn. One that never ends stops its client, which the test notices. */
    static Duration timeout(MethodDescriptor<?, ?> method) {
        return method.equals(LockGrpc.getLockMethod()) ? Duration.ofHours(1) : TIMEOUT;
    }

    /** A stream in both directions, without a time-out: one that goes silent stops its client, which the test notices. */
    interface Duplex<Q, R> extends AutoCloseable {
        void send(Q request) throws InterruptedException;

        /** Sends a further request before the last one is answered, or drops it if the stream cannot take it now. */
        default void sendBehind(Q request) throws InterruptedException {}

        R receive() throws InterruptedException;

        @Override
        void close();
    }

    /** An empty token is not sent. */
    <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, String token)
            throws InterruptedException;

    <Q extends Message, R extends Message> Duplex<Q, R> open(MethodDescriptor<Q, R> method, String token);

    @Override
    void close();
}
