package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import java.util.List;

/**
 * The keys of one lock or election, as in Go's {@code concurrency} package. Each participant has the key
 * {@code prefix + hex(lease ID)}, and the key with the lowest create revision is the owner.
 */
public record QueueKeys(ByteString prefix) {
    public static QueueKeys named(String name) {
        return new QueueKeys(ByteString.copyFromUtf8(name + "/"));
    }

    /** With an empty name, every key that begins with a slash would count as a participant. */
    public static String checkName(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock or election must not be empty");
        }
        return name;
    }

    ByteString keyOf(RenewedLease lease) {
        return prefix.concat(ByteString.copyFromUtf8(Long.toString(lease.id(), 16)));
    }

    public RangeRequest first() {
        return byCreation(RangeRequest.SortOrder.ASCEND).setLimit(1).build();
    }

    /** Reads a participant's key, and then the two newest keys up to a create revision, or of all if that is 0. */
    List<RequestOp> look(ByteString key, long createRevision) {
        return List.of(
                Txns.read(KeyRange.ofKey(key).read()),
                Txns.read(byCreation(RangeRequest.SortOrder.DESCEND)
                        .setMaxCreateRevision(createRevision)
                        .setKeysOnly(true)
                        .setLimit(2)));
    }

    private RangeRequest.Builder byCreation(RangeRequest.SortOrder order) {
        return KeyRange.ofPrefix(prefix)
                .read()
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(order);
    }
}
