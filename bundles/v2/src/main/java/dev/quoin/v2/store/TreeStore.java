package dev.quoin.v2.store;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.common.errors.Advice;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.v2.http.HttpError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The member's v2 tree, with its quota, which applies before a write is proposed. The member guards its heap itself.
 *
 * <p>The quota is for the tree as JSON: values with their escapes, and 200 bytes plus twice the path for each node.
 * Refreshes and values that do not grow always pass. Writes through etcd members are not limited, and a larger tree
 * from etcd still loads if the heap holds it.
 */
public final class TreeStore implements KeyStore {

    /** Names in a path. Every node holds its whole path, so memory grows with the square of the depth. */
    static final int DEPTH_MAX = 1000;

    private static final String NO_SPACE_HELP =
            "; delete keys, or " + Advice.RAISE_HEAP + " on all members, then disarm the NOSPACE alarm if it is raised";

    private static final Request ALL_ACCOUNTS = Request.newBuilder()
            .setPath(ACCOUNTS)
            .setRecursive(true)
            .setStream(true)
            .build();

    private final V2Requests member;
    private final long quotaBytes;
    private final AtomicLong proposedBytes;

    /** @param proposedBytes what the writes in flight may add to the tree; shared by all requests */
    public TreeStore(V2Requests member, long quotaBytes, AtomicLong proposedBytes) {
        this.member = member;
        this.quotaBytes = quotaBytes;
        this.proposedBytes = proposedBytes;
    }

    @Override
    public CompletableFuture<V2Event> execute(Request request) {
        boolean adds = (request.getMethod().equals("PUT") && !request.getRefresh())
                || request.getMethod().equals("POST");
        if (!adds) {
            return run(request, 0);
        }
        ByteString path = request.getPathBytes();
        int depth = depth(path);
        if (depth > DEPTH_MAX) {
            return CompletableFuture.failedFuture(new V2Exception(
                    209, "Invalid field", "the key has " + depth + " levels, the limit is " + DEPTH_MAX, 0));
        }
        // A write that adds nothing passes, so that locks and heartbeats keep working in a full tree.
        long bytes = Math.max(0, member.treeGrowth(request));
        if (bytes > 0 && proposedBytes.addAndGet(bytes) + member.treeBytes() > quotaBytes) {
            proposedBytes.addAndGet(-bytes);
            return CompletableFuture.failedFuture(new HttpError(
                    413,
                    "v2 store quota of " + quotaBytes
                            + " bytes exceeded; delete keys, or raise --v2-quota-bytes on all members"));
        }
        return run(request, bytes);
    }

    /** Levels below the root directory of the keys. */
    private static int depth(ByteString path) {
        int depth = 0;
        byte[] bytes = path.toByteArray();
        for (int i = 1; i < bytes.length; i++) {
            depth += bytes[i] == '/' ? 1 : 0;
        }
        return depth;
    }

    private CompletableFuture<V2Event> run(Request request, long bytes) {
        CompletableFuture<V2Event> result = new CompletableFuture<>();
        member.execute(request, new V2Reply() {
            @Override
            public void done(V2Event event) {
                proposedBytes.addAndGet(-bytes);
                result.complete(event);
            }

            @Override
            public void refused(V2Exception error) {
                proposedBytes.addAndGet(-bytes);
                result.completeExceptionally(error);
            }

            @Override
            public void failed(MemberException failure) {
                proposedBytes.addAndGet(-bytes);
                if (failure.text().equals(EtcdError.TOO_MANY_REQUESTS.text())) {
                    result.completeExceptionally(HttpError.noMemory(failure.text()));
                    return;
                }
                boolean full = failure.text().equals(EtcdError.NO_SPACE.text());
                result.completeExceptionally(full ? new HttpError(413, failure.text() + NO_SPACE_HELP) : failure);
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<Optional<String>> value(String path) {
        return CompletableFuture.completedFuture(Optional.ofNullable(member.value(path)));
    }

    @Override
    public V2Watch watch(Request request, V2Watcher watcher, Runnable accountsChanged)
            throws V2Exception, MemberException {
        V2Watch accounts = member.watch(ALL_ACCOUNTS, new AnyChange(accountsChanged));
        try {
            V2Watch keys = member.watch(request, watcher);
            return () -> {
                keys.cancel();
                accounts.cancel();
            };
        } catch (V2Exception | MemberException | RuntimeException e) {
            accounts.cancel();
            throw e;
        }
    }

    private record AnyChange(Runnable task) implements V2Watcher {
        @Override
        public void started(long index) {}

        @Override
        public void changed(V2Event event) {
            task.run();
        }

        /** The member ends all watches together, so the client's ends too. */
        @Override
        public void ended() {}
    }
}
