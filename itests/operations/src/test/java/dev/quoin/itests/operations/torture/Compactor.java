package dev.quoin.itests.operations.torture;

import dev.quoin.history.WatchLog;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.LongSupplier;

/**
 * Compacts what no client needs any more, through one member. It then watches from before that there, and asks for progress at
 * once: the cancellation must come first.
 */
final class Compactor extends Client {
    private static final long PAUSE_MILLIS = 1_000;

    private final Session session;
    private final LongSupplier compactable;

    Compactor(Session session, Node node, LongSupplier compactable) {
        super("compactor on " + node);
        this.session = session;
        this.compactable = compactable;
    }

    @Override
    void step() throws Retry, InterruptedException {
        compact(compactable.getAsLong());
        WatchLog log = new WatchLog();
        long forgotten = new V3Store(session)
                .watch(
                        1,
                        event -> {
                            throw new AssertionError("a watcher from a compacted revision saw " + event);
                        },
                        reached -> log.progressed(name(), reached));
        log.skipped(name(), forgotten);
        log.checkProgress().require();
        succeeded();
        Thread.sleep(PAUSE_MILLIS);
    }

    private void compact(long revision) throws Retry, InterruptedException {
        try {
            session.call(
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(revision).build());
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            if (!String.valueOf(status.getDescription()).endsWith("has been compacted")) {
                throw e;
            }
        }
    }
}
