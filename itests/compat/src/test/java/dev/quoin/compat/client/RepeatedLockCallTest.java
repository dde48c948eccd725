package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.LockResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Lock service, whose caller gives up on one member and asks again with the same lease on another. */
@Timeout(180)
final class RepeatedLockCallTest {
    private static Cluster cluster;
    private static List<Client> clients;

    private final String name = UUID.randomUUID().toString();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = Cluster.of(directory, Collections.nCopies(2, Server.Kind.QUOIN), Server::embedded)
                .start();
        clients = cluster.members().stream()
                .map(member -> Client.builder().endpoints(member.endpoint()).build())
                .toList();
    }

    @AfterAll
    static void stop() {
        clients.forEach(Client::close);
        cluster.close();
    }

    private static long lease() {
        return clients.get(0).lease(Duration.ofHours(1)).join().id();
    }

    private CompletableFuture<LockResponse> lock(int member, long lease) {
        return clients.get(member)
                .call(
                        LockGrpc.getLockMethod(),
                        LockRequest.newBuilder()
                                .setName(Keys.of(name))
                                .setLease(lease)
                                .build());
    }

    private long version(long lease) {
        return clients.get(0).get(key(lease)).join().map(KeyValue::getVersion).orElse(0L);
    }

    private String key(long lease) {
        return name + "/" + Long.toHexString(lease);
    }

    @Test
    void theCleanUpOfTheFirstCallLeavesWhatTheSecondIsGranted() {
        long rival = lease();
        long lease = lease();
        for (int round = 0; round < 20; round++) {
            lock(0, rival).join();
            CompletableFuture<LockResponse> first = lock(round % 2, lease);
            Await.until("the first call's key", () -> version(lease) == 1);
            var released = clients.get(1 - round % 2).delete(key(rival));
            CompletableFuture<LockResponse> second = lock(1 - round % 2, lease);
            first.cancel(false);
            released.join();
            second.join();
            clients.get(round % 2).put("after the clean-up", "").join();
            assertThat(clients.get(0).delete(key(lease)).join().getDeleted())
                    .as("the holder's key")
                    .isOne();
        }
    }

    @Test
    void theFirstCallWritesItsKeyAgainIfASecondCouldRemoveIt() {
        long rival = lease();
        long lease = lease();
        lock(0, rival).join();
        CompletableFuture<LockResponse> first = lock(0, lease);
        CompletableFuture<LockResponse> second = lock(1, lease);
        Await.until("both calls", () -> version(lease) == 2);
        clients.get(0).delete(key(rival)).join();
        assertThat(first.join().getKey()).isEqualTo(second.join().getKey());
        assertThat(version(lease)).isGreaterThan(2);
    }

    @Test
    void aHolderThatNeverWaitedAsksAgainWithoutAWrite() {
        long lease = lease();
        lock(0, lease).join();
        lock(1, lease).join();
        assertThat(version(lease)).isOne();
    }
}
