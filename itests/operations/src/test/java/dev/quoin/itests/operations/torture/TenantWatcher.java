package dev.quoin.itests.operations.torture;

import static com.google.protobuf.ByteString.copyFromUtf8;

import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * A limited user with as many watchers as it may have, which it resumes all at once and so above its rate. The cancellation of one
 * is a violation. Events of the last one are progress.
 */
final class TenantWatcher extends Client {
    private final Session session;

    TenantWatcher(Session session, Node node) {
        super("limited watchers on " + node);
        this.session = session;
    }

    @Override
    void step() throws Retry, InterruptedException {
        long revision = session.call(KVGrpc.getRangeMethod(), V3Store.serializable("k"))
                .getHeader()
                .getRevision();
        try (var stream = session.open(WatchGrpc.getWatchMethod())) {
            for (int left = Plugins.TENANT_WATCHERS; left > 0; left--) {
                stream.send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder()
                                .setKey(copyFromUtf8("k"))
                                .setRangeEnd(copyFromUtf8(left == 1 ? "l" : ""))
                                .setStartRevision(revision + 1))
                        .build());
            }
            WatchResponse response = stream.receive();
            for (; !response.getCanceled(); response = stream.receive()) {
                if (response.getEventsCount() > 0) {
                    succeeded();
                }
            }
            if (response.getCompactRevision() > 0) {
                throw new Retry("compacted before it was created", false);
            }
            throw Status.CANCELLED
                    .withDescription("a watcher was canceled: " + response.getCancelReason())
                    .asRuntimeException();
        } catch (StatusRuntimeException e) {
            throw session.retry(e);
        }
    }
}
