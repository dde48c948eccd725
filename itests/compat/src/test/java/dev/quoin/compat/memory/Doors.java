package dev.quoin.compat.memory;

import dev.quoin.compat.memory.Door.Grpc;
import dev.quoin.compat.memory.Door.Http;
import java.util.List;
import java.util.stream.Stream;

/** The table. The member has the v3 keys {@code /big/0} and on, the v2 key {@code /big} and the role {@code big}, of a megabyte each. No lease has the ID 7. */
final class Doors {
    private static final String BIG_KEYS = "key: '/big/' range_end: '/big0'";
    private static final String BIG_KEYS_JSON = "\"key\":\"L2JpZy8=\",\"range_end\":\"L2JpZzA=\"";
    private static final String LEADER = "leader { name: '/e' key: '/e/1' rev: 1 lease: 7 }";

    static final List<Door> GRPC = Stream.of(
                    new Grpc("KV/Range", BIG_KEYS),
                    new Grpc("KV/RangeStream", BIG_KEYS),
                    new Grpc("KV/Put", "key: 'k' value: 'BIG'"),
                    new Grpc("KV/DeleteRange", "key: 'BIG'"),
                    new Grpc(
                            "KV/Txn",
                            "success { request_put { key: 'k' value: 'BIG' } } success { request_range { " + BIG_KEYS
                                    + " limit: 1 } }"),
                    new Grpc("KV/Compact", "revision: 1"),
                    new Grpc("Watch/Watch", "create_request { key: '/big/' range_end: '/big0BIG' start_revision: 2 }"),
                    new Grpc("Lease/LeaseGrant", "TTL: 1"),
                    new Grpc("Lease/LeaseRevoke", "ID: 7"),
                    new Grpc("Lease/LeaseKeepAlive", "ID: 7"),
                    new Grpc("Lease/LeaseTimeToLive", "ID: 7 keys: true"),
                    new Grpc("Lease/LeaseLeases", ""),
                    new Grpc("Cluster/MemberAdd", "peerURLs: 'BIG'"),
                    new Grpc("Cluster/MemberRemove", "ID: 7"),
                    new Grpc("Cluster/MemberUpdate", "ID: 7 peerURLs: 'BIG'"),
                    new Grpc("Cluster/MemberList", ""),
                    new Grpc("Cluster/MemberPromote", "ID: 7"),
                    new Grpc("Maintenance/Alarm", ""),
                    new Grpc("Maintenance/Status", ""),
                    new Grpc("Maintenance/Defragment", ""),
                    new Grpc("Maintenance/Hash", ""),
                    new Grpc("Maintenance/HashKV", ""),
                    new Grpc("Maintenance/Snapshot", ""),
                    new Grpc("Maintenance/MoveLeader", "targetID: 7"),
                    new Grpc("Maintenance/Downgrade", "version: 'BIG'"),
                    new Grpc("Auth/AuthEnable", ""),
                    new Grpc("Auth/AuthDisable", ""),
                    new Grpc("Auth/AuthStatus", ""),
                    new Grpc("Auth/Authenticate", "name: 'u' password: 'BIG'"),
                    new Grpc("Auth/UserAdd", "name: 'u' password: 'BIG'"),
                    new Grpc("Auth/UserGet", "name: 'BIG'"),
                    new Grpc("Auth/UserList", ""),
                    new Grpc("Auth/UserDelete", "name: 'BIG'"),
                    new Grpc("Auth/UserChangePassword", "name: 'u' password: 'BIG'"),
                    new Grpc("Auth/UserGrantRole", "user: 'u' role: 'BIG'"),
                    new Grpc("Auth/UserRevokeRole", "name: 'u' role: 'BIG'"),
                    new Grpc("Auth/RoleAdd", "name: 'BIG'"),
                    new Grpc("Auth/RoleGet", "role: 'big'"),
                    new Grpc("Auth/RoleList", ""),
                    new Grpc("Auth/RoleDelete", "role: 'BIG'"),
                    new Grpc("Auth/RoleGrantPermission", "name: 'r' perm { key: 'BIG' }"),
                    new Grpc("Auth/RoleRevokePermission", "role: 'r' key: 'BIG'"),
                    new Grpc("Lock/Lock", "name: 'BIG' lease: 7"),
                    new Grpc("Lock/Unlock", "key: 'BIG'"),
                    new Grpc("Election/Campaign", "name: '/e' lease: 7 value: 'BIG'"),
                    new Grpc("Election/Proclaim", LEADER + " value: 'BIG'"),
                    new Grpc("Election/Leader", "name: '/big'"),
                    new Grpc("Election/Observe", "name: '/big'"),
                    new Grpc("Election/Resign", LEADER),
                    new Grpc("Archive/ReadLog", "after { index: 1 }"),
                    new Grpc("Health/Check", "service: 'BIG'"),
                    new Grpc("Health/Watch", "service: 'BIG'"))
            .map(Door.class::cast)
            .toList();

    static final Http V2_KEYS =
            new Http("client /v2/", "PUT /v2/keys/k?noValueOnSuccess=true", "value=BIG", "", "GET /v2/keys/big");

    static final List<Door> HTTP = Stream.of(
                    Stream.of(
                            gateway(
                                    "kv/txn",
                                    "{\"success\":[{\"request_put\":{\"key\":\"aw==\",\"value\":\"BIG\"}}]}",
                                    "{\"compare\":[MANY{},{}]}",
                                    "{\"success\":[{\"request_range\":{" + BIG_KEYS_JSON + ",\"limit\":2}}]}"),
                            gateway("kv/range", "{\"key\":\"BIG\"}", "", "{" + BIG_KEYS_JSON + "}"),
                            gateway(
                                    "watch",
                                    "{\"create_request\":{\"key\":\"BIG\"}}",
                                    "{\"create_request\":{\"filters\":[MANY0,0]}}",
                                    "{\"create_request\":{" + BIG_KEYS_JSON + ",\"start_revision\":2}}"),
                            gateway("lease/keepalive", "{\"ID\":7,\"other\":\"BIG\"}", "", "{}".repeat(1_000)),
                            gateway(
                                    "lock/lock",
                                    "{\"name\":\"BIG\",\"lease\":7}",
                                    "",
                                    "{\"name\":\"bA==\",\"lease\":7}"),
                            gateway("maintenance/snapshot", "{\"other\":\"BIG\"}", "", "{}"),
                            V2_KEYS,
                            new Http(
                                    "client /v2/",
                                    "PUT /v2/auth/roles/r",
                                    "{\"role\":\"BIG\"}",
                                    "{\"role\":\"other\",\"grant\":{\"kv\":{\"read\":[MANY\"\",\"\"]}}}",
                                    "GET /v2/auth/roles"),
                            new Http(
                                    "client /v2/",
                                    "POST /v2/members",
                                    "{\"peerURLs\":[\"BIG\"]}",
                                    "{\"peerURLs\":[MANY\"\",\"\"]}",
                                    "GET /v2/members"),
                            new Http(
                                    "client /console/",
                                    "POST /console/api/kubernetes",
                                    "{\"apiVersion\":\"v1\",\"kind\":\"BIG\"}",
                                    "{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"x\":[MANY{},{}]}",
                                    "GET /console/")),
                    pages(
                            "client",
                            "/v3beta/",
                            "/v3alpha/",
                            "/v2",
                            "/config/local/log",
                            "/console",
                            "/quoin/cluster",
                            "/quoin/status",
                            "/quoin/limits",
                            "/debug/pprof/",
                            "/debug/vars"),
                    pages("client", "/version", "/health", "/livez", "/livez/", "/readyz", "/readyz/", "/metrics"),
                    pages(
                            "metrics",
                            "/debug/vars",
                            "/version",
                            "/health",
                            "/livez",
                            "/livez/",
                            "/readyz",
                            "/readyz/",
                            "/metrics"),
                    pages(
                            "peer",
                            "/debug/vars",
                            "/health",
                            "/livez",
                            "/livez/",
                            "/readyz",
                            "/readyz/",
                            "/version",
                            "/raft",
                            "/raft/",
                            "/members",
                            "/members/hashkv",
                            "/members/promote/",
                            "/leases",
                            "/leases/internal",
                            "/downgrade/enabled",
                            "/quoin/cluster",
                            "/quoin/status",
                            "/quoin/"))
            .<Door>flatMap(rows -> rows)
            .toList();

    private Doors() {}

    private static Http gateway(String path, String body, String expanding, String unread) {
        return new Http("client /v3/", "POST /v3/" + path, body, expanding, "POST /v3/" + path + " " + unread);
    }

    private static Stream<Http> pages(String listener, String... paths) {
        return Stream.of(paths).map(path -> Http.page(listener, path));
    }
}
