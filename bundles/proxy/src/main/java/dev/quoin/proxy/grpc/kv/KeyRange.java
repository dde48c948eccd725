package dev.quoin.proxy.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;

/** A key, or a range of keys, in the form of a request: {@code end} is empty for one key and a zero byte for no bound. */
record KeyRange(ByteString key, ByteString end) {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    static KeyRange of(RangeRequest request) {
        return new KeyRange(request.getKey(), request.getRangeEnd());
    }

    /** What a request may write, in either branch of any transaction. Empty for other requests. */
    static List<KeyRange> writtenBy(Object request) {
        if (request instanceof PutRequest put) {
            return List.of(new KeyRange(put.getKey(), ByteString.EMPTY));
        }
        if (request instanceof DeleteRangeRequest delete) {
            return List.of(new KeyRange(delete.getKey(), delete.getRangeEnd()));
        }
        List<KeyRange> written = new ArrayList<>();
        if (request instanceof TxnRequest txn) {
            for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
                for (RequestOp operation : branch) {
                    written.addAll(writtenBy(
                            switch (operation.getRequestCase()) {
                                case REQUEST_PUT -> operation.getRequestPut();
                                case REQUEST_DELETE_RANGE -> operation.getRequestDeleteRange();
                                case REQUEST_TXN -> operation.getRequestTxn();
                                default -> operation;
                            }));
                }
            }
        }
        return written;
    }

    boolean isSingle() {
        return end.isEmpty();
    }

    boolean contains(ByteString other) {
        if (isSingle()) {
            return key.equals(other);
        }
        return ORDER.compare(key, other) <= 0 && (end.equals(Keys.UNBOUNDED) || ORDER.compare(other, end) < 0);
    }

    boolean overlaps(KeyRange other) {
        return contains(other.key) || other.contains(key);
    }

    /** The part of a sorted map that lies in this range, as a view. */
    <V> NavigableMap<ByteString, V> within(NavigableMap<ByteString, V> map) {
        if (end.equals(Keys.UNBOUNDED)) {
            return map.tailMap(key, true);
        }
        return ORDER.compare(key, end) < 0 ? map.subMap(key, true, end, false) : map.subMap(key, true, key, isSingle());
    }
}
