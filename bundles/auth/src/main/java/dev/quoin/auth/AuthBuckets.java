package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.authpb.Role;
import dev.quoin.rpc.authpb.User;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.pcollections.TreePMap;

/** Reads and writes the auth buckets in etcd's format. */
final class AuthBuckets {
    private static final byte[] ENABLED = "authEnabled".getBytes(UTF_8);
    private static final byte[] REVISION = "authRevision".getBytes(UTF_8);

    private AuthBuckets() {}

    static Accounts read(StateStore store) throws IOException {
        Map<String, User> users = new HashMap<>();
        Map<String, Role> roles = new HashMap<>();
        try (BackendSnapshot pinned = store.pin()) {
            try (BackendSnapshot.Cursor cursor = pinned.scan(Bucket.AUTH_USERS, new byte[0], null)) {
                while (cursor.next()) {
                    users.put(new String(cursor.key(), UTF_8), User.parseFrom(cursor.value()));
                }
            }
            try (BackendSnapshot.Cursor cursor = pinned.scan(Bucket.AUTH_ROLES, new byte[0], null)) {
                while (cursor.next()) {
                    roles.put(new String(cursor.key(), UTF_8), Role.parseFrom(cursor.value()));
                }
            }
            byte[] revision = pinned.get(Bucket.AUTH, REVISION);
            return new Accounts(
                    Arrays.equals(pinned.get(Bucket.AUTH, ENABLED), new byte[] {1}),
                    revision == null ? 1 : Math.max(1, ByteBuffer.wrap(revision).getLong()),
                    TreePMap.from(users),
                    TreePMap.from(roles),
                    users.values().stream().mapToLong(AccountSizes::of).sum()
                            + roles.values().stream()
                                    .mapToLong(AccountSizes::of)
                                    .sum());
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("a stored user or role cannot be read: " + e.getMessage(), e);
        }
    }

    static void putEnabled(StoreTxn txn, boolean enabled) {
        txn.put(Bucket.AUTH, ENABLED.clone(), new byte[] {(byte) (enabled ? 1 : 0)});
    }

    static void putRevision(StoreTxn txn, long revision) {
        txn.put(
                Bucket.AUTH,
                REVISION.clone(),
                ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
    }

    static void put(StoreTxn txn, User user) {
        txn.put(Bucket.AUTH_USERS, user.getName().toByteArray(), user.toByteArray());
    }

    static void put(StoreTxn txn, Role role) {
        txn.put(Bucket.AUTH_ROLES, role.getName().toByteArray(), role.toByteArray());
    }

    static void delete(StoreTxn txn, User user) {
        txn.delete(Bucket.AUTH_USERS, user.getName().toByteArray());
    }

    static void delete(StoreTxn txn, Role role) {
        txn.delete(Bucket.AUTH_ROLES, role.getName().toByteArray());
    }
}
