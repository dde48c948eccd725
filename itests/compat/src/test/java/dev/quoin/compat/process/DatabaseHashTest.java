package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hash of the whole database, over one snapshot that both were restored from. */
@Tag("long")
class DatabaseHashTest {

    private static final int KEYS = 200;

    @TempDir
    Path directory;

    private final String peer = "http://127.0.0.1:" + Ports.free();
    private final String advertised = "http://127.0.0.1:" + Ports.free();

    private record Hashes(int database, int keyValues, long revision) {}

    @Test
    void isThatOfARealEtcdWithTheSameContent() throws Exception {
        Path snapshot = directory.resolve("snapshot.db");
        try (Server etcd = Server.start(Kind.ETCD, directory.resolve("source"));
                Client client = new Client(etcd)) {
            for (int i = 0; i < KEYS; i++) {
                client.put("k" + i % 50, "v" + i);
            }
            assertThat(etcd.etcdctl("lease", "grant", "7200").status()).isZero();
            assertThat(etcd.etcdctl("del", "k1", "k3").status()).isZero();
            // Not in the background: the snapshot must not have what is compacted.
            assertThat(etcd.etcdctl("compact", "100", "--physical").status()).isZero();
            assertThat(etcd.etcdctl("snapshot", "save", snapshot.toString()).status())
                    .isZero();
        }
        Hashes etcd = restored(Kind.ETCD, snapshot);
        assertThat(restored(Kind.QUOIN, snapshot)).isEqualTo(etcd);
        assertThat(etcd.revision()).isGreaterThan(KEYS);
    }

    private Hashes restored(Kind kind, Path snapshot) throws IOException {
        Path data = directory.resolve(kind.name());
        Etcdctl.print(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + data,
                "--name=m",
                "--initial-cluster=m=" + peer,
                "--initial-advertise-peer-urls=" + peer);
        try (Server server = Embedded.start(
                        kind,
                        data,
                        "--initial-cluster=m=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--advertise-client-urls=" + advertised);
                Client client = new Client(server)) {
            // The cluster's version is part of the database, and is decided some time after the start.
            server.awaitAnswer("/version", "\"etcdcluster\":\"" + EtcdLevel.NAME + ".0\"");
            updateMember(server);
            var hash = client.maintenance().hash(HashRequest.getDefaultInstance());
            var keyValues = client.maintenance().hashKV(HashKVRequest.getDefaultInstance());
            return new Hashes(
                    hash.getHash(), keyValues.getHash(), hash.getHeader().getRevision());
        }
    }

    /** From 3.5 on the database has the cluster's configuration, which etcd writes at the first change after a restore only. */
    private void updateMember(Server server) throws IOException {
        String id = server.etcdctl("member", "list").text().split(",", 2)[0];
        assertThat(server.etcdctl("member", "update", id, "--peer-urls=" + peer).status())
                .isZero();
    }
}
