package dev.quoin.compat.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.itests.support.Release;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.UserAddOptions;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.RequestHeader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Entries of the Auth service, and callers for the other entries, many of which are refused when they are applied.
 *
 * <p>Two things are left out because etcd's result depends on more than the log: alarms, since a live NOSPACE alarm turns
 * its permission checks off, and users' ranges that end before they begin, where the shape of its interval tree decides.
 *
 * <p>A rare seed differs through a fault of etcd 3.5, which 3.6 does not have: its read buffer looks one slot past its end, and
 * can find a deleted user there. The first different entry is then one that etcd applies for that user.
 */
final class RandomAuth {
    /** Has the form of a bcrypt hash; nobody logs in with it. */
    private static final String HASH = Base64.getEncoder()
            .encodeToString("$2a$04$aaaaaaaaaaaaaaaaaaaaa.aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa".getBytes(UTF_8));

    private static final List<String> USERS = List.of("root", "alice", "bob", "zoë");
    private static final List<String> ROLES = List.of("root", "r1", "r2", "r3");
    private static final long ALWAYS_CURRENT = 1_000_000;

    /** Go sorts longer lists in an order of its own where keys are equal. */
    private static final int GRANTS_PER_ROLE_MAX = 12;

    private final Random random;
    private final RandomKeys keys;
    private final boolean hashes;
    private final Map<String, Integer> grants = new HashMap<>();
    private final List<InternalRaftRequest.Builder> opening = new ArrayList<>();
    private long id;

    RandomAuth(Random random, Release release) {
        this.random = random;
        this.keys = new RandomKeys(random);
        this.hashes = release.minor() >= 5;
        for (int i = 0; i < USERS.size(); i++) {
            opening.add(addUser(USERS.get(i)));
            opening.add(entry().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(ROLES.get(i))));
            opening.add(grantRole(USERS.get(i), ROLES.get(i)));
            opening.add(grantPermission(ROLES.get(i), RandomKeys.at(random.nextInt(4)), RandomKeys.at(0)));
        }
        opening.add(entry().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
    }

    /** The last entry of every log, after which its state can be read without a token. */
    static LoggedEntry closing() {
        InternalRaftRequest disable = InternalRaftRequest.newBuilder()
                .setHeader(
                        RequestHeader.newBuilder().setID(1).setUsername("root").setAuthRevision(ALWAYS_CURRENT))
                .setAuthDisable(AuthDisableRequest.getDefaultInstance())
                .build();
        return LoggedEntry.normal(disable.toByteArray(), disable);
    }

    /** An auth entry, or the given request with a caller. */
    InternalRaftRequest instead(InternalRaftRequest request) {
        if (!opening.isEmpty()) {
            return from("", 0, opening.remove(0));
        }
        if (request.hasAlarm() || random.nextInt(6) == 0) {
            return from(random.nextInt(5) == 0 ? any(USERS) : "root", revision(), change());
        }
        String user = inverted(request) ? "root" : random.nextInt(30) == 0 ? "" : any(USERS);
        return from(user, user.isEmpty() ? 0 : revision(), request.toBuilder());
    }

    private long revision() {
        return random.nextInt(8) == 0 ? 1 + random.nextInt(60) : ALWAYS_CURRENT;
    }

    private InternalRaftRequest from(String user, long revision, InternalRaftRequest.Builder entry) {
        return entry.setHeader(
                        RequestHeader.newBuilder().setID(++id).setUsername(user).setAuthRevision(revision))
                .build();
    }

    private InternalRaftRequest.Builder change() {
        String user = any(USERS);
        String role = any(ROLES);
        return switch (random.nextInt(24)) {
            case 0 -> entry().setAuthDisable(AuthDisableRequest.getDefaultInstance());
            case 1, 2, 3, 4 -> entry().setAuthEnable(AuthEnableRequest.getDefaultInstance());
            case 5, 6 -> addUser(random.nextInt(8) == 0 ? "" : user);
            case 7 ->
                entry().setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setName(user));
            case 8 ->
                entry().setAuthUserChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(hashes ? "" : "changed")
                        .setHashedPassword(HASH));
            case 9, 10, 11 -> grantRole(user, role.equals("root") && random.nextBoolean() ? "r1" : role);
            case 12 ->
                entry().setAuthUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role));
            case 13, 14 ->
                entry().setAuthRoleAdd(AuthRoleAddRequest.newBuilder().setName(role));
            case 15 ->
                entry().setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role));
            case 16 ->
                entry().setAuthRoleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(RandomKeys.at(random.nextInt(4)))
                        .setRangeEnd(RandomKeys.at(0)));
            case 17 ->
                entry().setAuthenticate(InternalAuthenticateRequest.newBuilder()
                        .setName(user)
                        .setSimpleToken("t" + id));
            case 18 -> entry().setAuthUserList(AuthUserListRequest.getDefaultInstance());
            default -> grantPermission(role, keys.any(), keys.end());
        };
    }

    private InternalRaftRequest.Builder addUser(String name) {
        AuthUserAddRequest.Builder add = AuthUserAddRequest.newBuilder().setName(name);
        switch (random.nextInt(3)) {
            case 0 -> add.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
            case 1 -> add.setPassword("plain");
            default -> add.setPassword(hashes ? "" : "both").setHashedPassword(HASH);
        }
        return entry().setAuthUserAdd(add);
    }

    private static InternalRaftRequest.Builder grantRole(String user, String role) {
        return entry().setAuthUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
    }

    /** From 3.5 on etcd refuses a permission that ends before it begins; 3.4 would store it. */
    private InternalRaftRequest.Builder grantPermission(String role, ByteString key, ByteString end) {
        boolean full = grants.merge(role, 1, Integer::sum) > GRANTS_PER_ROLE_MAX;
        return entry().setAuthRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(full ? "missing" : role)
                .setPerm(Permission.newBuilder()
                        .setPermTypeValue(Math.min(2, random.nextInt(5)))
                        .setKey(key)
                        .setRangeEnd(!hashes && inverted(key, end) ? ByteString.EMPTY : end)));
    }

    /** Whether a message holds, at any depth, a range that does not end after its first key. */
    private static boolean inverted(Message message) {
        FieldDescriptor end = message.getDescriptorForType().findFieldByName("range_end");
        if (end != null) {
            FieldDescriptor key = message.getDescriptorForType().findFieldByName("key");
            return inverted((ByteString) message.getField(key), (ByteString) message.getField(end));
        }
        return message.getAllFields().values().stream()
                .<Object>flatMap(value -> value instanceof List<?> many ? many.stream() : Stream.of(value))
                .anyMatch(value -> value instanceof Message nested && inverted(nested));
    }

    private static boolean inverted(ByteString key, ByteString end) {
        return !end.isEmpty()
                && !end.equals(RandomKeys.at(0))
                && ByteString.unsignedLexicographicalComparator().compare(end, key) <= 0;
    }

    private String any(List<String> names) {
        return names.get(random.nextInt(names.size()));
    }

    private static InternalRaftRequest.Builder entry() {
        return InternalRaftRequest.newBuilder();
    }
}
