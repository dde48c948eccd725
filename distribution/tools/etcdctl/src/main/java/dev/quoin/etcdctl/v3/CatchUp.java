package dev.quoin.etcdctl.v3;

import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Status;
import java.util.concurrent.CompletionException;

/** A member sends a snapshot of what it has applied. After a linearizable read, that includes all acknowledged writes. */
final class CatchUp {
    private CatchUp() {}

    /**
     * Waits until the member has caught up, and throws if it stays behind its leader. A member without a leader, or one that serves no
     * reads, may have the last copy of the data, so its snapshot is saved with a warning.
     */
    static void await(Session session) {
        if (hasLeader(session)) {
            if (reads(session, false)) {
                return;
            }
            if (hasLeader(session) && reads(session, true)) {
                throw Exit.error(
                        Exit.INTERRUPTED,
                        "the member has not caught up with its leader, so its snapshot could lack acknowledged writes;"
                                + " nothing was saved. Give another member in --endpoints, or a longer"
                                + " --command-timeout");
            }
        }
        session.terminal.warn("Warning: the member has no leader or serves no reads, so the snapshot lacks any writes"
                + " that only other members have");
    }

    private static boolean hasLeader(Session session) {
        try {
            return session.start(
                                    session.client(),
                                    MaintenanceGrpc.getStatusMethod(),
                                    StatusRequest.getDefaultInstance())
                            .join()
                            .getLeader()
                    != 0;
        } catch (CompletionException e) {
            if (Status.fromThrowable(e).getCode() == Status.Code.PERMISSION_DENIED) {
                // Whether the user may have the snapshot is for that call to say.
                return true;
            }
            Exit failure = session.failure(e);
            throw failure.reworded(Exit.INTERRUPTED, failure.reason());
        }
    }

    private static boolean reads(Session session, boolean serializable) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(Keys.UNBOUNDED)
                .setCountOnly(true)
                .setSerializable(serializable)
                .build();
        // A user who may not read is also refused the snapshot, with the error that scripts expect.
        return session.start(session.client(), KVGrpc.getRangeMethod(), request)
                .handle((response, failure) ->
                        failure == null || Status.fromThrowable(failure).getCode() == Status.Code.PERMISSION_DENIED)
                .join();
    }
}
