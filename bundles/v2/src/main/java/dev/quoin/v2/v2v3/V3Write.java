package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.common.v2.ErrorCode;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One v2 write as v3 transactions. Where etcd's error codes differ from those of the v2 tree, these follow etcd's. */
final class V3Write {

    /** How often a write starts again because its directories changed under it. */
    private static final int ATTEMPTS_MAX = 100;

    /** etcd names in-order keys by the time. */
    private static final DateTimeFormatter IN_ORDER = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss.SSSSSSSSS '+0000 UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final KeyLayout layout;
    private final Request request;
    private final Function<TxnRequest.Builder, CompletableFuture<TxnResponse>> txn;
    private final String path;

    V3Write(KeyLayout layout, Request request, Function<TxnRequest.Builder, CompletableFuture<TxnResponse>> txn) {
        this.layout = layout;
        this.request = request;
        this.txn = txn;
        this.path = KeyLayout.path(request);
    }

    CompletableFuture<V2Event> run() {
        boolean compares =
                request.getPrevIndex() != 0 || !request.getPrevValueBytes().isEmpty();
        if (KeyLayout.isRoot(path)) {
            return Ops.refuse(ErrorCode.ROOT_READ_ONLY, path, 0);
        }
        if (request.getMethod().equals("DELETE")) {
            if (compares) {
                return compareAnd("compareAndDelete", Ops.delete(layout.file(path)));
            }
            return request.getDir() || request.getRecursive() ? deleteDirectory() : deleteFile();
        }
        if (request.getRefresh() || request.getExpiration() != 0) {
            return CompletableFuture.failedFuture(new MemberException("TTLs are unsupported"));
        }
        if (request.getMethod().equals("POST") || (request.hasPrevExist() && !request.getPrevExist())) {
            return make("create", 1);
        }
        if (compares) {
            return compareAnd("compareAndSwap", Ops.put(layout.file(path), request.getValBytes()));
        }
        return request.hasPrevExist() ? update() : make("set", 1);
    }

    /** Reads the node and its ancestors, then writes on the condition that none of them has come or gone. */
    private CompletableFuture<V2Event> make(String action, int attempt) {
        String target = request.getMethod().equals("POST") ? path + "/" + IN_ORDER.format(Instant.now()) : path;
        if (KeyLayout.depth(target) > KeyLayout.DEPTH_MAX) {
            String cause = "the key has more than " + (KeyLayout.DEPTH_MAX - 1) + " levels";
            return CompletableFuture.failedFuture(new V2Exception(209, "Invalid field", cause, 0));
        }
        if (attempt > ATTEMPTS_MAX) {
            return CompletableFuture.failedFuture(new MemberException(EtcdError.TOO_MANY_REQUESTS));
        }
        List<ByteString> keys = new ArrayList<>();
        for (String each = target; !KeyLayout.isRoot(each); each = KeyLayout.parent(each)) {
            keys.add(layout.file(each));
            keys.add(layout.directory(each));
        }
        TxnRequest.Builder read = TxnRequest.newBuilder();
        keys.forEach(key -> read.addSuccess(Ops.get(key)));
        return txn.apply(read).thenCompose(state -> {
            ErrorCode refusal = conflict(action, state);
            if (refusal == ErrorCode.KEY_EXISTS && !target.equals(path)) {
                return make(action, attempt + 1);
            }
            return refusal != null
                    ? Ops.refuse(refusal, path, Ops.index(state))
                    : txn.apply(creation(action, keys, state))
                            .thenCompose(written -> written.getSucceeded()
                                    ? written(action, keys.get(request.getDir() ? 1 : 0), written)
                                    : make(action, attempt + 1));
        });
    }

    /** {@code state} holds a file and a directory for each level, the node's own first. */
    private @Nullable ErrorCode conflict(String action, TxnResponse state) {
        boolean file = Ops.found(state, 0) != null;
        boolean directory = Ops.found(state, 1) != null;
        if (action.equals("create") && (file || directory)) {
            return ErrorCode.KEY_EXISTS;
        }
        for (int i = 2; i < state.getResponsesCount(); i += 2) {
            if (Ops.found(state, i) != null) {
                return ErrorCode.NOT_A_DIRECTORY;
            }
        }
        if (request.getDir()) {
            return file ? ErrorCode.NOT_A_DIRECTORY : null;
        }
        return directory ? ErrorCode.NOT_A_FILE : null;
    }

    private TxnRequest.Builder creation(String action, List<ByteString> keys, TxnResponse state) {
        TxnRequest.Builder write = writing(action, Ops.put(keys.get(request.getDir() ? 1 : 0), request.getValBytes()));
        for (int i = 0; i < keys.size(); i++) {
            boolean exists = Ops.found(state, i) != null;
            write.addCompare(Ops.exists(keys.get(i), exists));
            if (i > 1 && i % 2 == 1 && !exists) {
                write.addSuccess(Ops.put(keys.get(i), ByteString.EMPTY));
            }
        }
        return write;
    }

    private CompletableFuture<V2Event> update() {
        ByteString key = layout.file(path);
        return txn.apply(writing("update", Ops.put(key, request.getValBytes())).addCompare(Ops.exists(key, true)))
                .thenCompose(response -> response.getSucceeded()
                        ? written("update", key, response)
                        : Ops.refuse(ErrorCode.NOT_A_FILE, path, Ops.index(response)));
    }

    private CompletableFuture<V2Event> compareAnd(String action, RequestOp operation) {
        ByteString key = layout.file(path);
        TxnRequest.Builder write = inspecting(writing(action, operation)).addCompare(Ops.exists(key, true));
        if (request.getPrevIndex() != 0) {
            write.addCompare(Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(request.getPrevIndex() + 1));
        }
        if (!request.getPrevValueBytes().isEmpty()) {
            write.addCompare(Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setValue(request.getPrevValueBytes()));
        }
        return txn.apply(write)
                .thenCompose(response -> response.getSucceeded() ? written(action, key, response) : refused(response));
    }

    private CompletableFuture<V2Event> deleteFile() {
        ByteString key = layout.file(path);
        return txn.apply(inspecting(writing("delete", Ops.delete(key))).addCompare(Ops.exists(key, true)))
                .thenCompose(
                        response -> response.getSucceeded() ? written("delete", key, response) : refused(response));
    }

    private CompletableFuture<V2Event> deleteDirectory() {
        ByteString key = layout.directory(path);
        TxnRequest.Builder write =
                inspecting(writing("delete", Ops.delete(key))).addCompare(Ops.exists(key, true));
        if (request.getRecursive()) {
            for (int levels = 1; levels < KeyLayout.DEPTH_MAX; levels++) {
                write.addSuccess(Ops.deletePrefix(layout.below(path, levels)));
            }
        } else {
            ByteString children = layout.below(path, 1);
            write.addCompare(Ops.exists(children, false).setRangeEnd(KeyLayout.end(children)));
        }
        return txn.apply(write).thenCompose(response -> {
            if (response.getSucceeded()) {
                return written("delete", key, response);
            }
            ErrorCode refusal = Ops.found(response, 1) == null ? ErrorCode.KEY_EXISTS : ErrorCode.DIRECTORY_NOT_EMPTY;
            return Ops.refuse(refusal, path, Ops.index(response));
        });
    }

    private TxnRequest.Builder writing(String action, RequestOp first) {
        return TxnRequest.newBuilder()
                .addSuccess(first)
                .addSuccess(Ops.put(layout.action(), ByteString.copyFromUtf8(action)));
    }

    /** Lets a transaction that fails read the file and the directory at the path. */
    private TxnRequest.Builder inspecting(TxnRequest.Builder write) {
        return write.addFailure(Ops.get(layout.file(path))).addFailure(Ops.get(layout.directory(path)));
    }

    private CompletableFuture<V2Event> refused(TxnResponse response) {
        KeyValue file = Ops.found(response, 0);
        long index = Ops.index(response);
        if (file == null) {
            return Ops.refuse(
                    Ops.found(response, 1) == null ? ErrorCode.KEY_NOT_FOUND : ErrorCode.NOT_A_FILE, path, index);
        }
        StringJoiner cause = new StringJoiner(" ");
        ByteString expected = request.getPrevValueBytes();
        if (!expected.isEmpty() && !expected.equals(file.getValue())) {
            cause.add("[" + expected.toString(StandardCharsets.ISO_8859_1) + " != "
                    + file.getValue().toString(StandardCharsets.ISO_8859_1) + "]");
        }
        long modified = KeyLayout.index(file.getModRevision());
        if (request.getPrevIndex() != 0 && request.getPrevIndex() != modified) {
            cause.add("[" + Long.toUnsignedString(request.getPrevIndex()) + " != " + modified + "]");
        }
        return Ops.refuse(ErrorCode.COMPARE_FAILED, cause.toString(), index);
    }

    /** The event of a transaction whose first operation put or deleted the key. */
    private CompletableFuture<V2Event> written(String action, ByteString key, TxnResponse response) {
        ResponseOp first = response.getResponses(0);
        long index = Ops.index(response);
        if (first.hasResponseDeleteRange()) {
            V2Node previous = layout.node(first.getResponseDeleteRange().getPrevKvs(0));
            return CompletableFuture.completedFuture(V3Watch.removal(action, previous, index));
        }
        long revision = response.getHeader().getRevision();
        KeyValue previous =
                first.getResponsePut().hasPrevKv() ? first.getResponsePut().getPrevKv() : null;
        V2Node node = layout.node(KeyValue.newBuilder()
                .setKey(key)
                .setValue(request.getValBytes())
                .setCreateRevision(previous == null ? revision : previous.getCreateRevision())
                .setModRevision(revision)
                .build());
        return CompletableFuture.completedFuture(
                new V2Event(action, node, previous == null ? null : layout.node(previous), false, index));
    }
}
