package dev.quoin.itests.operations.torture;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static dev.quoin.itests.operations.torture.Waiting.persist;

import com.google.protobuf.Message;
import dev.quoin.history.Operation;
import dev.quoin.itests.support.Ports;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Root's work between the faults. It enables authentication, and gives the member list and the auth state versions that
 * observers can read: one learner after the other joins and leaves, and a user may read one key more each time.
 */
final class Administrator {
    static final String READER = "reader";

    /** A user with limits, who may read the writers' keys. */
    static final String TENANT = "tenant";

    private final Connections connections;
    private final Session session;
    private final V2Http v2;

    /** For each learner's peer URL, the version of the member list that has it. No learner is ever started. */
    private final Map<String, Long> learners = new ConcurrentHashMap<>();

    private volatile long version;

    Administrator(Connections connections, Node node) {
        this.connections = connections;
        this.session = connections.session(node, "root");
        this.v2 = connections.v2(node, "root");
    }

    /** Waits until the member has a leader. */
    static StatusResponse status(Session session) {
        return persist("a leader", () -> {
            StatusResponse status = session.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
            if (status.getLeader() == 0) {
                throw new Retry("no leader", true);
            }
            return status;
        });
    }

    /** Makes a change whose repetition is refused with a message that contains {@code repeated}. */
    private <Q extends Message, R extends Message> void change(
            MethodDescriptor<Q, R> method, Q request, String repeated) {
        try {
            persist(method.getFullMethodName(), () -> session.call(method, request));
        } catch (StatusRuntimeException e) {
            if (!String.valueOf(e.getMessage()).contains(repeated)) {
                throw e;
            }
        }
    }

    void addUsers() {
        for (String name : List.of("root", READER, TENANT)) {
            change(
                    AuthGrpc.getUserAddMethod(),
                    AuthUserAddRequest.newBuilder()
                            .setName(name)
                            .setPassword(Session.PASSWORD)
                            .build(),
                    "already exists");
            addRole(name);
            var grant = AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build();
            persist("a role", () -> session.call(AuthGrpc.getUserGrantRoleMethod(), grant));
        }
        var read = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(TENANT)
                .setPerm(Permission.newBuilder().setKey(copyFromUtf8("k")).setRangeEnd(copyFromUtf8("l")))
                .build();
        persist("a permission", () -> session.call(AuthGrpc.getRoleGrantPermissionMethod(), read));
        String root = "{\"user\":\"root\",\"password\":\"" + Session.PASSWORD + "\"}";
        persist("v2's root", () -> v2.send("PUT", "auth/users/root", root, 200, 201));
        persist(
                "a guest role without permissions",
                () -> v2.send("PUT", "auth/roles/guest", "{\"role\":\"guest\"}", 201, 409));
    }

    void addRole(String name) {
        change(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(name).build(),
                "already exists");
    }

    /** Writes a new key once, however often the request is repeated. */
    void create(String key, String value) {
        persist("the key " + key, () -> new V3Store(session).execute(new Operation.CompareAndSet(key, null, value)));
    }

    void enableAuth() {
        persist("v2 authentication", () -> v2.send("PUT", "auth/enable", "", 200, 409));
        persist("v3 authentication", () -> {
            try {
                return session.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
            } catch (Retry e) {
                // An attempt whose answer was lost has enabled it.
                if (String.valueOf(e.getMessage()).contains("user name is empty")) {
                    return AuthEnableResponse.getDefaultInstance();
                }
                throw e;
            }
        });
        connections.onAuthEnabled();
    }

    /** Changes the member list and the auth state; returns the new version of both. */
    long advance() {
        long next = version + 1;
        version = next;
        if (next % 2 == 1) {
            String url = "http://127.0.0.1:" + Ports.free();
            learners.put(url, next);
            change(
                    ClusterGrpc.getMemberAddMethod(),
                    MemberAddRequest.newBuilder()
                            .addPeerURLs(url)
                            .setIsLearner(true)
                            .build(),
                    "exist");
        } else {
            Member learner = persist("the learner", () -> learner(session)).orElseThrow();
            change(
                    ClusterGrpc.getMemberRemoveMethod(),
                    MemberRemoveRequest.newBuilder().setID(learner.getID()).build(),
                    "not found");
        }
        var grant = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(READER)
                .setPerm(Permission.newBuilder().setKey(copyFromUtf8("granted/" + next)))
                .build();
        persist("a permission", () -> session.call(AuthGrpc.getRoleGrantPermissionMethod(), grant));
        return next;
    }

    /** Removes a member, and adds a new one at its peer URL. */
    void replaceMember(long id, String peerUrl) {
        change(
                ClusterGrpc.getMemberRemoveMethod(),
                MemberRemoveRequest.newBuilder().setID(id).build(),
                "not found");
        change(
                ClusterGrpc.getMemberAddMethod(),
                MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build(),
                "exist");
    }

    private static Optional<Member> learner(Session session) throws Retry, InterruptedException {
        return session
                .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .filter(Member::getIsLearner)
                .findFirst();
    }

    /** The version of a member's own list. Without a learner it is the next even one that can exist. */
    long memberListVersion(Session member, long highest) throws Retry, InterruptedException {
        Optional<Member> learner = learner(member);
        if (learner.isPresent()) {
            return learners.getOrDefault(learner.get().getPeerURLs(0), -1L);
        }
        return Math.min(highest + highest % 2, version - version % 2);
    }

    /** The version of a member's own auth state, to within one of the highest so far. */
    long authVersion(Session reader, long highest) throws Retry, InterruptedException {
        if (!connections.authEnabled()) {
            return 0;
        } else if (mayRead(reader, highest + 1)) {
            return highest + 1;
        }
        return highest == 0 || mayRead(reader, highest) ? highest : highest - 1;
    }

    private static boolean mayRead(Session reader, long key) throws Retry, InterruptedException {
        try {
            reader.call(KVGrpc.getRangeMethod(), V3Store.serializable("granted/" + key));
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            return false;
        }
    }

    /** The keys below {@code name/}. */
    List<KeyValue> keys(String name) {
        return keys(session, name);
    }

    /** The same through another member, which has applied them when it answers. */
    static List<KeyValue> keys(Session session, String name) {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(copyFromUtf8(name + "/"))
                .setRangeEnd(copyFromUtf8(name + "0"))
                .build();
        return persist("the keys of " + name, () -> session.call(KVGrpc.getRangeMethod(), range))
                .getKvsList();
    }

    void revoke(long lease) {
        persist("a revocation", () -> {
            new V3Store(session).revoke(lease);
            return true;
        });
    }
}
