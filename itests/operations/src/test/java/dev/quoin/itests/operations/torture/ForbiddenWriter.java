package dev.quoin.itests.operations.torture;

import static com.google.protobuf.ByteString.copyFromUtf8;

import dev.quoin.itests.operations.GuardBundle;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.StatusRuntimeException;

/** Puts a key that a filter refuses, through one member. The refusal is progress, and an acknowledgement a violation. */
final class ForbiddenWriter extends Client {
    /** Shorter than the time for which an update takes a filter away. */
    private static final long PAUSE_MILLIS = 100;

    private final Session session;
    private final PutRequest put;
    private final String refusal;

    private ForbiddenWriter(Session session, Node node, String prefix, String refusal) {
        super(session + " writer below " + prefix + " on " + node);
        this.session = session;
        this.put =
                PutRequest.newBuilder().setKey(copyFromUtf8(prefix + "/more")).build();
        this.refusal = refusal;
    }

    static ForbiddenWriter againstGuard(Session session, Node node) {
        return new ForbiddenWriter(session, node, Plugins.FORBIDDEN, GuardBundle.REFUSAL);
    }

    static ForbiddenWriter againstLimit(Session session, Node node) {
        return new ForbiddenWriter(session, node, Plugins.FULL, "is limited to 1 keys");
    }

    @Override
    void step() throws Retry, InterruptedException {
        try {
            long revision = session.call(KVGrpc.getPutMethod(), put).getHeader().getRevision();
            throw new AssertionError("the put was stored, at revision " + revision);
        } catch (StatusRuntimeException e) {
            if (!String.valueOf(e.getMessage()).contains(refusal)) {
                throw e;
            }
        }
        succeeded();
        Thread.sleep(PAUSE_MILLIS);
    }
}
