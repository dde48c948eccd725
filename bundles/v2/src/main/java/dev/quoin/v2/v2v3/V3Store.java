package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.common.v2.ErrorCode;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.ResponseMemory;
import dev.quoin.v2.store.KeyStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the v2 nodes in the v3 key space. Its v3 requests carry no credentials: as in etcd, they are refused while v3
 * authentication is on.
 */
public final class V3Store implements KeyStore {

    /** A level of a listing above this size is read without its values, which follow as the client takes them. */
    private static final long WHOLE_BYTES_MAX = 1 << 20;

    /**
     * How the levels of a listing are read.
     *
     * @param stored takes the v3 key of each node, if only keys are read
     */
    private record Reading(long bytesMax, @Nullable IdentityHashMap<V2Node, ByteString> stored) {}

    private final Member member;
    private final KeyLayout layout;
    private final ResponseMemory memory;

    /** The store for one request, whose memory is charged what is read for it. */
    public V3Store(Member member, String prefix, ResponseMemory memory) {
        this.memory = memory;
        this.member = member;
        this.layout = new KeyLayout(ByteString.copyFromUtf8(prefix));
    }

    @Override
    public CompletableFuture<V2Event> execute(Request request) {
        if (request.getMethod().equals("GET")) {
            return get(request, new Reading(Long.MAX_VALUE, null));
        }
        return new V3Write(layout, request, write -> txn(write, false)).run();
    }

    @Override
    public CompletableFuture<Result> begin(Request request) {
        if (!request.getMethod().equals("GET")) {
            return KeyStore.super.begin(request);
        }
        return get(request, new Reading(WHOLE_BYTES_MAX, null))
                .thenApply(event -> new Result(event, null))
                .exceptionallyCompose(failure -> HttpError.unwrap(failure) instanceof ChargedReply.TooLarge large
                        ? withoutValues(request, large.bytes)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Result> withoutValues(Request request, long bytes) {
        IdentityHashMap<V2Node, ByteString> stored = new IdentityHashMap<>();
        return get(request, new Reading(Long.MAX_VALUE, stored)).thenCompose(event -> {
            // The directory may have become a file meanwhile.
            if (!event.node().directory()) {
                return CompletableFuture.completedFuture(new Result(event, null));
            }
            List<ByteString> keys = new ArrayList<>();
            addFiles(event.node(), stored, keys);
            ListedValues values = new ListedValues(
                    (txn, reply) -> member.keyValues().txn(Caller.ANONYMOUS, txn, reply),
                    memory,
                    keys,
                    event.index() + 1,
                    bytes);
            return values.takeMemory()
                    ? CompletableFuture.completedFuture(new Result(event, values))
                    : CompletableFuture.failedFuture(new MemberException(EtcdError.TOO_MANY_REQUESTS));
        });
    }

    private static void addFiles(V2Node node, IdentityHashMap<V2Node, ByteString> stored, List<ByteString> keys) {
        if (!node.directory()) {
            keys.add(Objects.requireNonNull(stored.get(node)));
        }
        node.nodes().forEach(child -> addFiles(child, stored, keys));
    }

    @Override
    public CompletableFuture<Optional<String>> value(String path) {
        String bytes = ByteString.copyFromUtf8(path).toString(StandardCharsets.ISO_8859_1);
        return range(RangeRequest.newBuilder().setKey(layout.file(bytes)))
                .thenApply(found -> found.getKvsList().stream()
                        .findFirst()
                        .map(stored -> stored.getValue().toStringUtf8()));
    }

    @Override
    public CompletableFuture<Void> checkHistory(Request request) {
        long since = request.getSince();
        long index = KeyLayout.index(member.header().getRevision());
        if (since <= 0 || since > index) {
            return CompletableFuture.allOf();
        }
        RangeRequest.Builder probe =
                RangeRequest.newBuilder().setKey(layout.action()).setRevision(since + 1);
        return CompletableFuture.allOf(range(probe).exceptionallyCompose(failure -> {
            boolean compacted =
                    EtcdError.COMPACTED.text().equals(HttpError.unwrap(failure).getMessage());
            String cause = "the requested history has been compacted [" + since + "]";
            return CompletableFuture.failedFuture(compacted ? ErrorCode.HISTORY_CLEARED.at(cause, index) : failure);
        }));
    }

    @Override
    public V2Watch watch(Request request, V2Watcher watcher, Runnable accountsChanged) throws MemberException {
        return new V3Watch(layout, request, watcher, accountsChanged).open(member);
    }

    private CompletableFuture<V2Event> get(Request request, Reading reading) {
        String path = KeyLayout.path(request);
        boolean recursive = request.getRecursive();
        TxnRequest.Builder both = TxnRequest.newBuilder()
                .addSuccess(Ops.get(layout.directory(path)))
                .addSuccess(Ops.get(layout.file(path)));
        return txn(both, true).thenCompose(response -> {
            KeyValue directory = Ops.found(response, 0);
            KeyValue file = Ops.found(response, 1);
            long index = Ops.index(response);
            if (directory != null || KeyLayout.isRoot(path)) {
                V2Node top = directory == null
                        ? new V2Node(path, null, true, 0, 0, List.of(), 0, 0)
                        : layout.node(directory);
                return level(path, 1, recursive, response.getHeader().getRevision(), reading)
                        .thenApply(children -> new V2Event("get", with(top, children), null, false, index));
            }
            return file == null
                    ? Ops.refuse(ErrorCode.KEY_NOT_FOUND, path, index)
                    : CompletableFuture.completedFuture(new V2Event("get", layout.node(file), null, false, index));
        });
    }

    /** The nodes so many levels below a directory, by their parents' keys; with their own children if recursive. */
    private CompletableFuture<Map<String, List<V2Node>>> level(
            String path, int levels, boolean recursive, long revision, Reading reading) {
        ByteString prefix = layout.below(path, levels);
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(KeyLayout.end(prefix))
                .setRevision(revision)
                .setKeysOnly(reading.stored != null)
                .build();
        CompletableFuture<RangeResponse> range = ChargedReply.upTo(
                memory, reading.bytesMax, reply -> member.keyValues().range(Caller.ANONYMOUS, request, reply));
        return range.thenCompose(found -> {
            CompletableFuture<Map<String, List<V2Node>>> deeper = recursive && found.getKvsCount() > 0
                    ? level(path, levels + 1, true, revision, reading)
                    : CompletableFuture.completedFuture(Map.of());
            return deeper.thenApply(children -> found.getKvsList().stream()
                    .map(stored -> listed(stored, children, reading))
                    .sorted(Comparator.comparing(V2Node::key))
                    .collect(Collectors.groupingBy(node -> KeyLayout.parent(node.key()))));
        });
    }

    private V2Node listed(KeyValue stored, Map<String, List<V2Node>> childrenByParent, Reading reading) {
        V2Node node = with(layout.node(stored), childrenByParent);
        if (reading.stored != null) {
            reading.stored.put(node, stored.getKey());
        }
        return node;
    }

    private static V2Node with(V2Node node, Map<String, List<V2Node>> childrenByParent) {
        List<V2Node> children = childrenByParent.getOrDefault(node.key(), List.of());
        return new V2Node(
                node.key(), node.value(), node.directory(), 0, 0, children, node.createdIndex(), node.modifiedIndex());
    }

    private CompletableFuture<RangeResponse> range(RangeRequest.Builder request) {
        return ChargedReply.of(
                memory, false, reply -> member.keyValues().range(Caller.ANONYMOUS, request.build(), reply));
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest.Builder request, boolean repeatable) {
        return ChargedReply.of(
                memory, repeatable, reply -> member.keyValues().txn(Caller.ANONYMOUS, request.build(), reply));
    }
}
