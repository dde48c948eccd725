package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import java.io.IOException;
import java.util.function.UnaryOperator;

/** Prepares entries for a continuous backup: keeps all that changes a snapshot, and removes passwords and tokens. */
public final class ArchivedEntries {

    private ArchivedEntries() {}

    /** The ID of the v3 request in an entry, or 0. */
    public static long requestId(Entry entry) throws IOException {
        return entry.type() == EntryType.NORMAL ? EntryCodec.requestId(entry.data()) : 0;
    }

    /** May run bcrypt: an etcd 3.4 member logs a password without its hash. */
    public static ByteString data(Entry entry, UnaryOperator<String> hash) throws IOException {
        if (entry.type() != EntryType.NORMAL) {
            return ByteString.EMPTY;
        }
        ByteString data = UnsafeByteOperations.unsafeWrap(entry.data());
        if (EntryCodec.isV2(entry.data())) {
            return V2Operations.isInternal(Request.parseFrom(data)) ? data : ByteString.EMPTY;
        }
        if (!EntryCodec.mayHoldSecret(entry.data())) {
            return data;
        }
        InternalRaftRequest.Builder request = InternalRaftRequest.parseFrom(data).toBuilder();
        if (request.hasAuthenticate()) {
            return ByteString.EMPTY;
        }
        if (request.hasAuthUserAdd()) {
            AuthUserAddRequest.Builder add = request.getAuthUserAddBuilder();
            add.setHashedPassword(hashed(add.getPassword(), add.getHashedPassword(), hash))
                    .clearPassword();
        } else {
            AuthUserChangePasswordRequest.Builder change = request.getAuthUserChangePasswordBuilder();
            change.setHashedPassword(hashed(change.getPassword(), change.getHashedPassword(), hash))
                    .clearPassword();
        }
        return request.build().toByteString();
    }

    private static String hashed(String plain, String hashed, UnaryOperator<String> hash) {
        return hashed.isEmpty() && !plain.isEmpty() ? hash.apply(plain) : hashed;
    }
}
