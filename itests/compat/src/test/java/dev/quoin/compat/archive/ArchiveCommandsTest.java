package dev.quoin.compat.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.client.Keys;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.http.MockS3;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands as processes, with their keys, libraries, heap and signals. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ArchiveCommandsTest {

    private Server member;
    private Client client;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        member = Embedded.start(Server.Kind.QUOIN, data.resolve("data"), "--max-txn-ops=10000");
        client = new Client(member);
    }

    @AfterAll
    void stop() {
        client.close();
        member.close();
    }

    @Test
    void encryptedArchiveNeedsItsKeys(@TempDir Path directory) throws IOException {
        Archive archive = new Archive(directory.resolve("archive"));
        String secret = "--private-key=" + directory.resolve("key");
        String open = "--public-key=" + directory.resolve("pub");
        assertThat(run("keygen", secret, open).status()).isZero();
        assertThat(Files.getPosixFilePermissions(directory.resolve("key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        try (Program archiver = archive.start(member.endpoint(), open)) {
            archiver.awaitLine("stored a base snapshot");
            client.put("/secret", "pear");
            archive.awaitHash(archiver, client.revision());
        }
        try (Program archiver = archive.start(member.endpoint())) {
            assertThat(archiver.awaitExit()).isEqualTo(1);
            assertThat(archiver.log()).contains("the archive is encrypted, and the archiver has no public key");
        }
        assertThat(run("keygen", "--rotate", secret, open).status()).isZero();

        assertThat(archive.print("list")).contains("encrypted with ");
        assertThat(run("get", "/secret", "--from=" + archive.directory(), "--latest", secret)
                        .text())
                .contains("pear");
        assertThat(run("verify", "--from=" + archive.directory()).text())
                .contains("files are intact", "Not checked without --private-key: whether a restore succeeds")
                .doesNotContain("Error");
        assertThat(run("verify", "--from=" + archive.directory(), secret).text())
                .contains("matches the cluster's")
                .doesNotContain("Not checked");
    }

    @ParameterizedTest
    @CsvSource({"s3, S3 bucket backups", "azblob, Azure container backups"})
    void refusalOfAStoreIsOneLine(String scheme, String words, @TempDir Path home) throws IOException {
        HttpServer store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        store.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        store.start();
        try {
            ProcessBuilder list = Archive.command(
                    "list",
                    "--from=" + scheme + "://backups/etcd?endpoint=http://127.0.0.1:"
                            + store.getAddress().getPort() + "/account");
            Output output = runWithCredentials(list, home);
            assertThat(output.text().lines()).singleElement().asString().contains(words, "403");
            assertThat(output.status()).isEqualTo(1);
        } finally {
            store.stop(0);
        }
    }

    private static Output runWithCredentials(ProcessBuilder command, Path home) throws IOException {
        command.environment().keySet().removeIf(name -> name.startsWith("AWS_") || name.startsWith("AZURE_"));
        command.environment()
                .putAll(Map.of(
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "AWS_CONFIG_FILE",
                        home + "/config",
                        "AWS_SHARED_CREDENTIALS_FILE",
                        home + "/credentials",
                        "AWS_ACCESS_KEY_ID",
                        "ID",
                        "AWS_REGION",
                        "eu-west-3",
                        "AWS_SECRET_ACCESS_KEY",
                        "not-a-real-key",
                        "AZURE_STORAGE_ACCOUNT",
                        "account",
                        "AZURE_STORAGE_KEY",
                        "bm90LXJlYWw="));
        return Program.run(command, "");
    }

    @Test
    void damagedBucketNamesTheOptionThatReadsItsVersions(@TempDir Path home) throws IOException {
        client.put("/versioned", "quince");
        Archive archive = record(home);
        String asOf = "--as-of=2020-01-01T00:00:00Z";
        try (MockS3 bucket = new MockS3();
                Stream<Path> files = Files.list(archive.directory())) {
            String from = "--from=s3://backups/etcd?endpoint=" + bucket.url();
            bucket.versionClock = () -> Instant.EPOCH;
            for (Path file : files.toList()) {
                bucket.store("etcd/" + file.getFileName(), Files.readAllBytes(file));
            }
            bucket.versionClock = Instant::now;
            bucket.store(bucket.objects.ceilingKey("etcd/base-"), new byte[100]);
            for (String command : List.of("verify", "log")) {
                assertThat(runWithCredentials(Archive.command(command, from), home)
                                .text())
                        .contains("is damaged", "set --as-of");
            }
            bucket.objects.keySet().forEach(bucket::remove);
            assertThat(runWithCredentials(Archive.command("list", from), home).text())
                    .contains("there is no archive", "set --as-of");
            assertThat(runWithCredentials(Archive.command("get", "/versioned", "--latest", from, asOf), home)
                            .text())
                    .contains("quince");
            assertThat(runWithCredentials(Archive.command("get", "/versioned", "--time=-1s", from, asOf), home)
                            .text())
                    .contains("--time is after --as-of");
        }
        assertThat(archive.run("list", asOf).text()).contains("--as-of needs a versioned bucket");
        assertThat(archive.run("expire", asOf).status()).isEqualTo(2);
    }

    @Test
    void valuesOf20MegabytesFitTheDocumentedHeap(@TempDir Path directory) throws IOException {
        Archive archive = new Archive(directory.resolve("archive"));
        byte[] value = new byte[20_000_000];
        new Random(1).nextBytes(value);
        try (Server large =
                        Embedded.start(Server.Kind.QUOIN, directory.resolve("data"), "--max-request-bytes=25000000");
                Client writer = new Client(large)) {
            ProcessBuilder command =
                    Archive.command("run", "--to=" + archive.directory(), "--endpoints=" + large.endpoint());
            command.environment().put("QUOIN_JAVA_OPTS", "-Xmx64m -XX:+ExitOnOutOfMemoryError");
            // The second archiver begins by comparing the last of these values with the member's.
            for (int run = 0; run < 2; run++) {
                try (Program archiver = Program.start(command, directory.resolve(run + ".log"))) {
                    archiver.awaitLine(run == 0 ? "stored a base snapshot" : "following cluster");
                    for (int i = 0; i < 2; i++) {
                        writer.keyValues()
                                .put(put("/large", 0)
                                        .setValue(ByteString.copyFrom(value))
                                        .build());
                    }
                    archive.awaitHash(archiver, writer.revision());
                }
            }
        }
        assertThat(archive.print("verify")).contains("revision 5 matches");
        assertThat(archive.files("base-")).hasSize(1);
    }

    @Test
    void dryRunSkipsAKeyWhoseLeaseHasEnded(@TempDir Path directory) throws IOException {
        for (long lease = 1; lease <= 2; lease++) {
            client.leases()
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(lease)
                            .setTTL(3_600)
                            .build());
            client.keyValues().put(put("/leased/" + lease, lease).build());
        }
        Archive archive = record(directory);
        client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(1).build());

        assertThat(archive.print(
                        "restore-prefix",
                        "--latest",
                        "--prefix=/leased/",
                        "--to-prefix=/old/",
                        "--dry-run",
                        "--endpoints=" + member.endpoint()))
                .contains(
                        "skip     /old/1 (its lease has ended)\n",
                        "create   /old/2\n",
                        "Would restore 1 keys",
                        "1 whose lease has ended");
    }

    @Test
    void terminatedRestoreSaysHowFarItCame(@TempDir Path directory) throws IOException {
        for (int part = 0; part < 5; part++) {
            TxnRequest.Builder keys = TxnRequest.newBuilder();
            for (int i = 0; i < 10_000; i++) {
                keys.addSuccess(RequestOp.newBuilder().setRequestPut(put("/many/" + part + "/" + i, 0)));
            }
            client.keyValues().txn(keys.build());
        }
        Archive archive = record(directory);
        long before = client.revision();
        ProcessBuilder command = Archive.command(
                "restore-prefix",
                "--from=" + archive.directory(),
                "--latest",
                "--prefix=/many/",
                "--to-prefix=/back/",
                "--endpoints=" + member.endpoint());
        try (Program restore = Program.start(command, directory.resolve("restore.log"))) {
            restore.await("the first keys", () -> client.revision() > before + 100);
            assertThat(restore.stop()).isEqualTo(143);
            assertThat(restore.log())
                    .containsPattern("terminated after restoring at least [1-9]\\d* of 50000 keys")
                    .doesNotContain("Exception");
        }
    }

    /** As a process, since only {@code bin/quoin} puts Tink on the class path. */
    private static Output run(String... words) throws IOException {
        return Program.run(Archive.command(words), "");
    }

    private Archive record(Path directory) throws IOException {
        Archive archive = new Archive(directory.resolve("archive"));
        try (Program archiver = archive.start(member.endpoint())) {
            archiver.awaitLine("stored a base snapshot");
        }
        return archive;
    }

    private static PutRequest.Builder put(String key, long lease) {
        return PutRequest.newBuilder().setKey(Keys.of(key)).setLease(lease);
    }
}
