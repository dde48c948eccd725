package dev.quoin.v2.v2v3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class V3WriteTest {
    private final TreeMap<String, KeyValue> keys = new TreeMap<>();
    private long revision = 1;
    private int lostRaces;

    @Test
    void setCreatesTheDirectoriesInEtcdsLayoutAndReturnsThePreviousNode() {
        assertThat(write(put("/1/d/k", "a")).created()).isTrue();
        assertThat(keys).containsOnlyKeys("p/002/k//1/d/", "p/003/k//1/d/k", "p/act");

        V2Event second = write(put("/1/d/k", "b"));
        assertThat(second.previous().value()).isEqualTo("a");
        assertThat(second.node().createdIndex()).isEqualTo(1);
        assertThat(second.node().modifiedIndex()).isEqualTo(2);
    }

    @Test
    void refusalsHaveEtcdsCodes() {
        write(put("/1/d/k", "a"));
        assertRefused(delete("/1/missing"), 100);
        assertRefused(put("/1/d/k", "b").setPrevValue("x"), 101);
        assertRefused(put("/1/d/k", "b").setPrevIndex(7), 101);
        assertRefused(put("/1/d", "b"), 102);
        assertRefused(put("/1/d/k/below", "b"), 104);
        assertRefused(put("/1/d/k", "b").setPrevExist(false), 105);
        assertRefused(delete("/1"), 107);
        assertRefused(delete("/1/d").setDir(true), 108);
    }

    @Test
    void comparesValueAndIndex() {
        write(put("/1/k", "a"));
        assertThat(write(put("/1/k", "b").setPrevValue("a").setPrevIndex(1)).action())
                .isEqualTo("compareAndSwap");
        assertThat(write(delete("/1/k").setPrevValue("b")).action()).isEqualTo("compareAndDelete");
        assertThat(keys).containsOnlyKeys("p/act");
    }

    @Test
    void recursiveDeleteRemovesAllLevelsAndNoNeighbour() {
        write(put("/1/d/e/k", "a"));
        write(put("/1/d2", "a"));
        write(delete("/1/d").setRecursive(true));
        assertThat(keys).containsOnlyKeys("p/002/k//1/d2", "p/act");
    }

    @Test
    void startsAgainAfterALostRaceButNotForever() {
        lostRaces = 3;
        assertThat(write(put("/1/k", "a")).node().value()).isEqualTo("a");
        lostRaces = 1_000;
        assertThatThrownBy(() -> write(put("/1/k", "b"))).hasMessageContaining(EtcdError.TOO_MANY_REQUESTS.text());
    }

    private void assertRefused(Request.Builder request, int code) {
        long before = revision;
        assertThatThrownBy(() -> write(request))
                .cause()
                .isInstanceOfSatisfying(
                        V2Exception.class, e -> assertThat(e.code()).isEqualTo(code));
        assertThat(revision).isEqualTo(before);
    }

    private static Request.Builder put(String path, String value) {
        return Request.newBuilder().setMethod("PUT").setPath(path).setVal(value);
    }

    private static Request.Builder delete(String path) {
        return Request.newBuilder().setMethod("DELETE").setPath(path);
    }

    private V2Event write(Request.Builder request) {
        return new V3Write(new KeyLayout(ByteString.copyFromUtf8("p")), request.build(), this::txn)
                .run()
                .join();
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest.Builder txn) {
        boolean holds = txn.getCompareCount() == 0
                || (lostRaces-- <= 0 && txn.getCompareList().stream().allMatch(this::holds));
        List<RequestOp> operations = holds ? txn.getSuccessList() : txn.getFailureList();
        revision += operations.stream().allMatch(RequestOp::hasRequestRange) ? 0 : 1;
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds);
        operations.forEach(operation -> apply(operation, response.addResponsesBuilder()));
        response.getHeaderBuilder().setRevision(revision);
        return CompletableFuture.completedFuture(response.build());
    }

    private boolean holds(Compare compare) {
        return switch (compare.getTarget()) {
            case VERSION ->
                range(compare.getKey(), compare.getRangeEnd()).isEmpty()
                        == (compare.getResult() == Compare.CompareResult.EQUAL);
            case MOD -> keys.get(compare.getKey().toStringUtf8()).getModRevision() == compare.getModRevision();
            default -> keys.get(compare.getKey().toStringUtf8()).getValue().equals(compare.getValue());
        };
    }

    private void apply(RequestOp operation, ResponseOp.Builder response) {
        if (operation.hasRequestRange()) {
            response.getResponseRangeBuilder()
                    .addAllKvs(range(operation.getRequestRange().getKey(), ByteString.EMPTY)
                            .values());
        } else if (operation.hasRequestDeleteRange()) {
            var delete = operation.getRequestDeleteRange();
            Map<String, KeyValue> deleted = range(delete.getKey(), delete.getRangeEnd());
            response.getResponseDeleteRangeBuilder().addAllPrevKvs(deleted.values());
            deleted.clear();
        } else {
            var put = operation.getRequestPut();
            KeyValue stored = KeyValue.newBuilder()
                    .setKey(put.getKey())
                    .setValue(put.getValue())
                    .setCreateRevision(revision)
                    .setModRevision(revision)
                    .build();
            KeyValue previous = keys.put(put.getKey().toStringUtf8(), stored);
            if (previous != null) {
                response.getResponsePutBuilder().setPrevKv(previous);
            }
        }
    }

    private Map<String, KeyValue> range(ByteString key, ByteString end) {
        return keys.subMap(key.toStringUtf8(), end.isEmpty() ? key.toStringUtf8() + "\0" : end.toStringUtf8());
    }
}
