package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import java.io.IOException;
import java.util.Arrays;

/**
 * Whether the store was founded with the retention {@code auto}, which then holds for each member without a setting of its own. The record
 * is in the database, so members that join or are restored have it too. Changing belongs to the apply thread; reading to any thread.
 */
public final class DefaultRetention {
    private static final byte[] KEY = "quoinDefaultRetention".getBytes(UTF_8);
    private static final byte[] AUTO = "auto".getBytes(UTF_8);

    /** A field that etcd's {@code RequestHeader} does not have. No client can set a field of that message. */
    private static final int AUTO_FIELD = 1000;

    private volatile boolean auto;

    DefaultRetention() {}

    /** Returns the entry that records {@code auto}. To etcd and release 1.5.0, it only lists the alarms. */
    public static InternalRaftRequest.Builder entry() {
        UnknownFieldSet mark = UnknownFieldSet.newBuilder()
                .addField(
                        AUTO_FIELD,
                        UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        return InternalRaftRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setUnknownFields(mark))
                .setAlarm(AlarmRequest.getDefaultInstance());
    }

    public boolean isAuto() {
        return auto;
    }

    /** Applies an {@link #entry}, and returns false for any other request. */
    public boolean apply(StoreTxn txn, InternalRaftRequest request) {
        if (!request.hasAlarm() || !request.getHeader().getUnknownFields().hasField(AUTO_FIELD)) {
            return false;
        }
        txn.put(Bucket.META, KEY, AUTO);
        auto = true;
        return true;
    }

    void recoverStored(StateStore store) throws IOException {
        auto = Arrays.equals(store.get(Bucket.META, KEY), AUTO);
    }
}
