package dev.quoin.proxy.grpc;

import static dev.quoin.proxy.grpc.RunningProxy.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Watch;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.authpb.UserAddOptions;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.LeaderKey;
import dev.quoin.rpc.v3electionpb.ProclaimRequest;
import dev.quoin.rpc.v3electionpb.ResignRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.UnlockRequest;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("ci")
final class GrpcProxyTest {
    private static Server etcd;
    private static Client direct;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        etcd = RunningProxy.member(directory);
        direct = RunningProxy.direct(etcd);
    }

    @AfterAll
    static void stop() throws IOException {
        direct.close();
        etcd.close();
    }

    private static RangeRequest stale(String key) {
        return RangeRequest.newBuilder()
                .setKey(Keys.of(key))
                .setSerializable(true)
                .build();
    }

    private static String value(CompletableFuture<RangeResponse> range) {
        return range.join().getKvs(0).getValue().toStringUtf8();
    }

    private static String value(Client client, String key) {
        return client.get(key)
                .join()
                .map(stored -> stored.getValue().toStringUtf8())
                .orElse("absent");
    }

    private static List<String> keys(Client client, String prefix) {
        return client.range(Keys.rangeOfPrefix(Keys.of(prefix)).build()).join().getKvsList().stream()
                .map(stored -> stored.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void aNewWatcherDoesNotJoinOneFromBeforeARestore(@TempDir Path directory) throws Exception {
        WatchCreateRequest request = Keys.watchOfPrefix(Keys.of("restored")).build();
        try (Server member = RunningProxy.member(directory);
                RunningProxy proxy = RunningProxy.of(member, "", "")) {
            // A plain stub keeps its watcher through the restore, as Go's client does.
            var old = WatchGrpc.newBlockingV2Stub(proxy.client.channel()).watch();
            old.write(WatchRequest.newBuilder().setCreateRequest(request).build());
            assertThat(old.read().getCreated()).isTrue();
            for (int i = 0; i < 5; i++) {
                proxy.client.put("restored", "before").join();
                assertThat(old.read().getEventsCount()).isOne();
            }
            member.kill();
            member.wipe();
            member.start();
            CompletableFuture<Event> seen = new CompletableFuture<>();
            Watch watch = proxy.client.watch(
                    request, response -> response.getEventsList().forEach(seen::complete));
            assertThat(watch.created().join()).isOne();
            proxy.client.put("restored", "after").join();
            assertThat(seen.get().getKv().getModRevision()).isEqualTo(2);
        }
    }

    @Test
    void cachesSerializableRangesUntilAWritePasses() throws IOException {
        try (RunningProxy proxy = RunningProxy.of(etcd, "", "")) {
            proxy.client.put("cached", "1").join();
            assertThat(value(proxy.client.range(stale("cached")))).isEqualTo("1");
            proxy.relay.hang();
            assertThat(value(proxy.client.range(stale("cached")))).isEqualTo("1");
            proxy.relay.restore();
            proxy.client.put("cached", "2").join();
            assertThat(value(proxy.client.range(stale("cached")))).isEqualTo("2");
            direct.put("cached", "3").join();
            assertThat(value(proxy.client, "cached")).isEqualTo("3");
            assertThat(value(proxy.client.range(stale("cached")))).isEqualTo("3");
        }
    }

    @Test
    void locksAndElectionsInvalidateTheCache() throws IOException {
        try (RunningProxy proxy = RunningProxy.of(etcd, "", "")) {
            Client client = proxy.client;
            RangeRequest range =
                    Keys.rangeOfPrefix(Keys.of("held/")).setSerializable(true).build();
            long lease = client.call(
                            LeaseGrpc.getLeaseGrantMethod(),
                            LeaseGrantRequest.newBuilder().setTTL(600).build())
                    .join()
                    .getID();
            assertThat(client.range(range).join().getCount()).isZero();
            ByteString key = client.call(
                            LockGrpc.getLockMethod(),
                            LockRequest.newBuilder()
                                    .setName(Keys.of("held"))
                                    .setLease(lease)
                                    .build())
                    .join()
                    .getKey();
            assertThat(client.range(range).join().getCount()).isOne();
            client.call(
                            LockGrpc.getUnlockMethod(),
                            UnlockRequest.newBuilder().setKey(key).build())
                    .join();
            assertThat(client.range(range).join().getCount()).isZero();
            LeaderKey leader = client.call(
                            ElectionGrpc.getCampaignMethod(),
                            CampaignRequest.newBuilder()
                                    .setName(Keys.of("held"))
                                    .setLease(lease)
                                    .setValue(Keys.of("1"))
                                    .build())
                    .join()
                    .getLeader();
            assertThat(value(client.range(range))).isEqualTo("1");
            client.call(
                            ElectionGrpc.getProclaimMethod(),
                            ProclaimRequest.newBuilder()
                                    .setLeader(leader)
                                    .setValue(Keys.of("2"))
                                    .build())
                    .join();
            assertThat(value(client.range(range))).isEqualTo("2");
            client.call(
                            ElectionGrpc.getResignMethod(),
                            ResignRequest.newBuilder().setLeader(leader).build())
                    .join();
            assertThat(client.range(range).join().getCount()).isZero();
        }
    }

    @Test
    void sharesNothingBetweenUsers() throws Exception {
        for (String user : List.of("root", "guest")) {
            direct.call(
                            AuthGrpc.getUserAddMethod(),
                            AuthUserAddRequest.newBuilder()
                                    .setName(user)
                                    .setPassword("pw")
                                    .setOptions(UserAddOptions.getDefaultInstance())
                                    .build())
                    .join();
        }
        direct.call(
                        AuthGrpc.getUserGrantRoleMethod(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build())
                .join();
        try (RunningProxy proxy = RunningProxy.of(etcd, "", "");
                Client root = proxy.builder().credentials("root", "pw").build();
                Client guest = proxy.builder().credentials("guest", "pw").build()) {
            proxy.client.put("secret", "s").join();
            proxy.client.range(stale("secret")).join();
            proxy.client
                    .call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance())
                    .join();
            try (RawWatch allowed = new RawWatch(root);
                    RawWatch denied = new RawWatch(guest)) {
                assertThat(value(root.range(stale("secret")))).isEqualTo("s");
                assertFails(guest.range(stale("secret")), Status.Code.PERMISSION_DENIED);
                assertFails(proxy.client.range(stale("secret")), Status.Code.INVALID_ARGUMENT);
                WatchCreateRequest.Builder watch =
                        WatchCreateRequest.newBuilder().setKey(Keys.of("secret"));
                assertThat(allowed.create(watch).getCanceled()).isFalse();
                assertThat(denied.create(watch).getCancelReason())
                        .isEqualTo("rpc error: code = PermissionDenied desc = etcdserver: permission denied");
                long revision = root.put("secret", "t").join().getHeader().getRevision();
                assertThat(allowed.revisions(1)).containsExactly(revision);
            } finally {
                root.call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance())
                        .join();
            }
        }
    }

    @Test
    void noRequestLeavesItsNamespace() throws Exception {
        long shared = direct.lease(Duration.ofMinutes(5)).join().id();
        for (String outside : List.of("ns", "ns0", "zz")) {
            direct.put(PutRequest.newBuilder()
                            .setKey(Keys.of(outside))
                            .setLease(shared)
                            .build())
                    .join();
        }
        try (RunningProxy proxy = RunningProxy.of(etcd, "ns/", "");
                RawWatch all = new RawWatch(proxy.client)) {
            Client client = proxy.client;
            all.create(WatchCreateRequest.newBuilder().setRangeEnd(Keys.UNBOUNDED));
            direct.put("outside", "").join();
            client.put(PutRequest.newBuilder()
                            .setKey(Keys.of("a"))
                            .setLease(shared)
                            .build())
                    .join();
            assertThat(all.take().getEvents(0).getKv().getKey()).isEqualTo(Keys.of("a"));
            assertThat(keys(client, "")).containsExactly("a");
            assertThat(client.call(
                                    LeaseGrpc.getLeaseTimeToLiveMethod(),
                                    LeaseTimeToLiveRequest.newBuilder()
                                            .setID(shared)
                                            .setKeys(true)
                                            .build())
                            .join()
                            .getKeysList())
                    .containsExactly(Keys.of("a"));
            assertFails(
                    client.call(
                            LeaseGrpc.getLeaseRevokeMethod(),
                            LeaseRevokeRequest.newBuilder().setID(shared).build()),
                    Status.Code.PERMISSION_DENIED);
            assertFails(
                    client.call(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()),
                    Status.Code.PERMISSION_DENIED);
            assertFails(
                    client.delete(DeleteRangeRequest.newBuilder()
                            .setRangeEnd(Keys.UNBOUNDED)
                            .build()),
                    Status.Code.INVALID_ARGUMENT);

            ByteString lock = client.call(
                            LockGrpc.getLockMethod(),
                            LockRequest.newBuilder()
                                    .setName(Keys.of("l"))
                                    .setLease(shared)
                                    .build())
                    .join()
                    .getKey();
            assertThat(keys(direct, "ns/l")).containsExactly("ns/" + lock.toStringUtf8());
            client.call(
                            LockGrpc.getUnlockMethod(),
                            UnlockRequest.newBuilder().setKey(lock).build())
                    .join();
            LeaderKey leader = client.call(
                            ElectionGrpc.getCampaignMethod(),
                            CampaignRequest.newBuilder()
                                    .setName(Keys.of("e"))
                                    .setLease(shared)
                                    .build())
                    .join()
                    .getLeader();
            assertThat(keys(direct, "ns/e"))
                    .containsExactly("ns/" + leader.getKey().toStringUtf8());
            client.call(
                            ElectionGrpc.getResignMethod(),
                            ResignRequest.newBuilder().setLeader(leader).build())
                    .join();

            RequestOp.Builder deleteAll = RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(Keys.UNBOUNDED)
                            .setRangeEnd(Keys.UNBOUNDED)
                            .setPrevKv(true));
            TxnResponse nested = client.txn(TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder()
                                    .setRequestTxn(TxnRequest.newBuilder().addSuccess(deleteAll)))
                            .build())
                    .join();
            assertThat(nested.getResponses(0)
                            .getResponseTxn()
                            .getResponses(0)
                            .getResponseDeleteRange()
                            .getPrevKvsList())
                    .extracting(KeyValue::getKey)
                    .containsExactly(Keys.of("a"));
            assertThat(keys(direct, "ns")).containsExactly("ns", "ns0");
        }
    }

    @Test
    void aLeasedKeyIsReadLocallyUntilAnotherProxyWritesIt() throws IOException {
        try (RunningProxy holder = RunningProxy.of(etcd, "", "leases/");
                RunningProxy writer = RunningProxy.of(etcd, "", "leases/")) {
            writer.client.put("leased", "1").join();
            await().forever()
                    .until(() -> value(holder.client, "leased").equals("1")
                            && !keys(direct, "leases/").isEmpty());
            holder.client.put("leased", "2").join();
            assertThat(value(holder.client, "leased")).isEqualTo("2");
            holder.relay.hang();
            assertThat(value(holder.client, "leased")).isEqualTo("2");
            CompletableFuture<DeleteRangeResponse> delete = writer.client.delete(DeleteRangeRequest.newBuilder()
                    .setKey(Keys.of("leased"))
                    .setRangeEnd(Keys.of("leasee"))
                    .build());
            await().forever().until(() -> value(direct, "leases/leased").equals("REVOKE"));
            assertThat(value(direct, "leased")).isEqualTo("2");
            holder.relay.restore();
            assertThat(delete.join().getDeleted()).isOne();
            assertThat(value(holder.client, "leased")).isEqualTo("absent");
        }
    }

    @Test
    void registeredProxiesAreTheMemberList() throws IOException {
        try (RunningProxy first = new RunningProxy(etcd, "", "", new Registration.Options("first:1", "proxies", 60))) {
            try (RunningProxy second =
                    new RunningProxy(etcd, "", "", new Registration.Options("second:2", "proxies", 60))) {
                await().forever().until(() -> members(second).equals(List.of("first:1", "second:2")));
                assertThat(value(direct, "proxies/first:1"))
                        .startsWith("{\"Op\":0,\"Addr\":\"first:1\",\"Metadata\":\"{\\\"name\\\":");
            }
            await().forever().until(() -> members(first).equals(List.of("first:1")));
        }
    }

    private static List<String> members(RunningProxy proxy) {
        return proxy
                .client
                .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .join()
                .getMembersList()
                .stream()
                .map(member -> member.getClientURLs(0))
                .toList();
    }

    @Test
    void streamsASnapshot() throws IOException {
        try (RunningProxy proxy = RunningProxy.of(etcd, "", "")) {
            direct.put("large", "x".repeat(1 << 20)).join();
            List<SnapshotResponse> parts = new ArrayList<>();
            MaintenanceGrpc.newBlockingStub(proxy.client.channel())
                    .snapshot(SnapshotRequest.getDefaultInstance())
                    .forEachRemaining(parts::add);
            assertThat(parts.stream().mapToLong(part -> part.getBlob().size()).sum())
                    .isGreaterThan(1 << 20)
                    .isEqualTo(parts.get(0).getRemainingBytes()
                            + parts.get(0).getBlob().size()
                            + 32);
        }
    }
}
