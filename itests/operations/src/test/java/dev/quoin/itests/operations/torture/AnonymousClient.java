package dev.quoin.itests.operations.torture;

import com.google.protobuf.TextFormat;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.StatusRuntimeException;

/** Has no credentials, and polls one member with serializable reads. A refusal is progress, an answer a violation. */
final class AnonymousClient extends Client {
    private static final long PAUSE_MILLIS = 250;

    /** The first moments after a start matter most. */
    private static final long PAUSE_AFTER_ERROR_MILLIS = 50;

    @FunctionalInterface
    private interface Attempt {
        /** Returns if the member refused. */
        void run() throws Retry, InterruptedException;
    }

    private final Connections connections;
    private final Attempt attempt;

    AnonymousClient(Connections.Protocol protocol, Node node, Connections connections) {
        super("anonymous client over " + protocol + " on " + node);
        this.connections = connections;
        if (protocol == Connections.Protocol.V2) {
            V2Http http = connections.v2(node, "");
            attempt = () -> http.send("GET", "keys/data/k0", "", 401);
        } else {
            Transport transport = connections.transport(protocol, node);
            attempt = () -> read(transport);
        }
    }

    private static void read(Transport transport) throws Retry, InterruptedException {
        try {
            RangeResponse response = transport.call(KVGrpc.getRangeMethod(), V3Store.serializable("k0"), "");
            throw new AssertionError("read without credentials: "
                    + TextFormat.printer().emittingSingleLine(true).printToString(response));
        } catch (StatusRuntimeException e) {
            if (Session.isTransient(e.getStatus())) {
                throw Retry.after(e);
            } else if (!String.valueOf(e.getMessage()).contains("user name is empty")) {
                throw e;
            }
        }
    }

    @Override
    void step() throws InterruptedException {
        try {
            if (connections.authEnabled()) {
                attempt.run();
                succeeded();
            }
            Thread.sleep(PAUSE_MILLIS);
        } catch (Retry e) {
            Thread.sleep(PAUSE_AFTER_ERROR_MILLIS);
        }
    }
}
