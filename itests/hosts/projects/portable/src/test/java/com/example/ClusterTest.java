package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import dev.quoin.client.Keys;
import dev.quoin.junit.Cluster;
import dev.quoin.junit.Member;
import dev.quoin.junit.Tls;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The JUnit kit and the client, with the operations that rename, delete or lock files. */
@Timeout(600)
class ClusterTest {
    @Test
    void aMemberKeepsItsDataOnEveryEngineAndThroughAKill() throws Exception {
        Member member;
        try (Cluster cluster = Cluster.of(1)
                .tls(Tls.auto())
                .auth("secret")
                .flags("--unsafe-no-fsync=false")
                .start()) {
            member = cluster.member(0);
            try (Client client = asRoot(member)) {
                for (String engine : List.of("mvstore", "memory", "xodus")) {
                    client.put("engine/" + engine, "").get();
                    member.switchBackend(engine);
                    client.call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance())
                            .get();
                }
            }
            member.kill();
            member.start();
            try (Client client = asRoot(member)) {
                assertEquals(3, count(client, "engine/"));
                client.lock("lock", client.lease(Duration.ofMinutes(5)).get()).get();
                assertEquals(1, count(client, "lock/"));

                CompletableFuture<Long> seen = new CompletableFuture<>();
                long revision = client.put("watched", "").get().getHeader().getRevision();
                client.watch(
                        WatchCreateRequest.newBuilder()
                                .setKey(Keys.of("watched"))
                                .setStartRevision(revision)
                                .build(),
                        response -> response.getEventsList()
                                .forEach(event -> seen.complete(event.getKv().getModRevision())));
                assertEquals(revision, seen.get());
            }
        }
        assertFalse(Files.exists(member.dataDirectory()));
    }

    @Test
    void aFollowerCatchesUpFromASnapshot() throws Exception {
        // The election timeout allows for three members that start in one cold JVM.
        try (Cluster cluster = Cluster.of(3)
                .flags("--snapshot-count=10", "--experimental-snapshot-catchup-entries=2", "--election-timeout=3000")
                .start()) {
            Member follower = cluster.followers().get(0);
            follower.stop();
            try (Client client = plain(cluster.leader())) {
                for (int i = 0; i < 60; i++) {
                    client.put("key/" + i, "").get();
                }
            }
            follower.start();
            for (Member member : cluster.members()) {
                try (Client client = plain(member)) {
                    assertEquals(60, count(client, "key/"));
                }
            }
            follower.stop();
            String log = Files.readString(follower.log());
            assertTrue(log.contains("applied snapshot"), log);
        }
    }

    private static long count(Client client, String prefix) throws Exception {
        return client.range(Keys.rangeOfPrefix(Keys.of(prefix)).build()).get().getCount();
    }

    private static ClientBuilder builder(Member member) {
        return Client.builder().endpoints(member.clientUrl().toString());
    }

    private static Client plain(Member member) {
        return builder(member).build();
    }

    private static Client asRoot(Member member) throws Exception {
        return builder(member)
                .tls(ClientTls.fromFiles(member.certificate(), null, null, false))
                .credentials("root", "secret")
                .build();
    }
}
