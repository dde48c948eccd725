package dev.quoin.ctl.training;

import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Watch;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/** The requests that Kubernetes and etcdctl send most. */
final class TrainingRequests {
    private static final int KEYS = 10;
    private static final Duration WAIT_MAX = Duration.ofSeconds(TrainingMember.WAIT_SECONDS_MAX);

    private TrainingRequests() {}

    /** A failure is only reported: a distribution may lack the v3 API, and the class cache is of use all the same. */
    static void send(Path work, String url, int rounds) throws IOException {
        Path certificate = work.resolve(TrainingMember.CERTIFICATE);
        try (Client client = Client.builder()
                .endpoints(url)
                .tls(ClientTls.fromFiles(null, certificate, work.resolve(TrainingMember.KEY), true))
                .failoverTimeout(WAIT_MAX)
                .requestTimeout(WAIT_MAX)
                .build()) {
            client.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                    .join();
            client.call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .join();
            useKeys(client, rounds);
        } catch (CompletionException e) {
            System.err.println("share-classes: going on without requests: " + e.getMessage());
        }
    }

    private static void useKeys(Client client, int rounds) {
        try (Watch watch = client.watch(
                        Keys.watchOfPrefix(Keys.of("k")).setPrevKv(true).build(), events -> {});
                Lease lease = client.lease(WAIT_MAX).join()) {
            watch.created().join();
            for (int round = 0; round < rounds; round++) {
                CompletableFuture.allOf(IntStream.range(0, KEYS)
                                .mapToObj(i -> useKey(client, "k" + i, lease))
                                .toArray(CompletableFuture<?>[]::new))
                        .join();
                client.range(Keys.rangeOfPrefix(Keys.of("k")).setLimit(KEYS - 1).build())
                        .join();
            }
            long revision = client.delete("k0").join().getHeader().getRevision();
            client.call(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder().setRevision(revision).build())
                    .join();
        }
    }

    private static CompletableFuture<?> useKey(Client client, String key, Lease lease) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(Keys.of(key))
                .setValue(Keys.of(key.repeat(600)))
                .setLease(lease.id())
                .build();
        return client.put(put)
                .thenCompose(written -> client.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(put.getKey())
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(written.getHeader().getRevision()))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(put.getKey())))
                        .build()))
                .thenCompose(written -> client.get(key));
    }
}
