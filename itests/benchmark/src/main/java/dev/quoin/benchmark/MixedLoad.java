package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/** The requests of mixed kinds that bring a server to its {@link Age}. */
final class MixedLoad {
    private static final int CLIENTS = 30;
    private static final int CONNECTIONS = 6;
    private static final int KEYS = 1_000;
    private static final long LEASE = 0x61676564;

    /** The JSON gateway and the v2 API each get this fraction of the requests, where a server has them. */
    private static final int HTTP_DIVISOR = 10;

    /** An interface that a server has. */
    enum Api {
        GRPC,
        JSON,
        V2
    }

    private MixedLoad() {}

    /** Brings the members of one cluster to the age of their subject, and leaves their v3 store empty. */
    static void age(List<ServerProcess> members) throws IOException {
        ServerProcess first = members.getFirst();
        boolean hasV2 = first.subject().options().contains("--enable-v2");
        // The driver's HTTP connections have no TLS.
        send(members, first.tls() ? List.of(Api.GRPC) : hasV2 ? List.of(Api.values()) : List.of(Api.GRPC, Api.JSON));
    }

    /** The same for any servers, such as a proxy. The first interface gets all requests that the others do not. */
    static void send(List<ServerProcess> servers, List<Api> apis) throws IOException {
        long total = servers.getFirst().subject().earlierRequests();
        if (total == 0) {
            return;
        }
        long each = Math.ceilDiv(total, HTTP_DIVISOR);
        try {
            for (Api api : apis.reversed()) {
                long count = api == apis.getFirst() ? total - each * (apis.size() - 1) : each;
                switch (api) {
                    case GRPC -> grpc(servers, count);
                    case JSON -> http(servers.getFirst(), count, MixedLoad::json);
                    case V2 -> http(servers.getFirst(), count, MixedLoad::v2);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during the mixed requests");
        }
    }

    private static void grpc(List<ServerProcess> servers, long count) throws IOException, InterruptedException {
        try (Connections to = new Connections(servers, CONNECTIONS)) {
            ManagedChannel channel = to.channels().getFirst();
            LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
            leases.leaseGrant(
                    LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(86_400).build());
            try (var _ = new StoreWatch(channel, 0)) {
                new Load(to.channels(), CLIENTS, MixedLoad::request).run(count);
            }
            leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE).build());
            KVGrpc.KVBlockingStub keys = KVGrpc.newBlockingStub(channel);
            DeleteRangeRequest all = DeleteRangeRequest.newBuilder()
                    .setKey(Keys.UNBOUNDED)
                    .setRangeEnd(Keys.UNBOUNDED)
                    .build();
            keys.compact(CompactionRequest.newBuilder()
                    .setRevision(keys.deleteRange(all).getHeader().getRevision())
                    .setPhysical(true)
                    .build());
            for (ManagedChannel member : to.channels().subList(0, servers.size())) {
                MaintenanceGrpc.newBlockingStub(member).defragment(DefragmentRequest.getDefaultInstance());
            }
        }
    }

    /** Of ten requests, two are puts, two transactions and three gets; one each is a list, a deletion and the read of a lease. */
    private static Load.Request request(long number) {
        SplittableRandom random = new SplittableRandom(number);
        ByteString key = StoreContent.FROM.concat(Keys.of(Integer.toString(random.nextInt(KEYS))));
        RangeRequest.Builder get = RangeRequest.newBuilder().setKey(key);
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(Keys.of(value(random)));
        return switch (random.nextInt(10)) {
            case 0, 1 -> request(KVGrpc.getPutMethod(), put);
            case 2, 3 ->
                request(
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addCompare(Compare.newBuilder()
                                        .setKey(key)
                                        .setTarget(Compare.CompareTarget.MOD)
                                        .setResult(Compare.CompareResult.GREATER)
                                        .setModRevision(0))
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                                .addFailure(RequestOp.newBuilder().setRequestRange(get)));
            case 4, 5, 6 -> request(KVGrpc.getRangeMethod(), get.setSerializable(random.nextInt(3) == 0));
            case 7 ->
                request(
                        KVGrpc.getRangeMethod(),
                        get.setRangeEnd(StoreContent.TO).setLimit(10));
            case 8 ->
                request(
                        KVGrpc.getDeleteRangeMethod(),
                        DeleteRangeRequest.newBuilder().setKey(key));
            default ->
                request(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        LeaseTimeToLiveRequest.newBuilder().setID(LEASE));
        };
    }

    private static Load.Request request(MethodDescriptor<?, ?> method, MessageLite.Builder message) {
        return new Load.Request(Connections.counted(method), message.build().toByteArray(), 0);
    }

    private static void http(ServerProcess server, long count, LongFunction<String> source)
            throws InterruptedException {
        new HttpRequests("", CONNECTIONS, count, source, null).send(server);
    }

    private static String json(long number) {
        SplittableRandom random = new SplittableRandom(number);
        int key = random.nextInt(KEYS);
        return random.nextBoolean() ? HttpRequests.jsonPut(key, value(random)) : HttpRequests.json("range", key, "");
    }

    /** The gets read the root directory, which always exists. */
    private static String v2(long number) {
        SplittableRandom random = new SplittableRandom(number);
        return random.nextBoolean()
                ? V2Connections.write("PUT", "mixed/" + random.nextInt(KEYS), value(random))
                : V2Connections.get("");
    }

    private static String value(SplittableRandom random) {
        return "m".repeat(random.nextInt(50, 1_500));
    }
}
