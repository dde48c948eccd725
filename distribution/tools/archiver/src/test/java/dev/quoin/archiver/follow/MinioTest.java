package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.bucket.Bucket;
import dev.quoin.archiver.bucket.BucketConnection;
import dev.quoin.archiver.bucket.S3Store;
import dev.quoin.archiver.bucket.Vendor;
import dev.quoin.archiver.follow.S3Proxy.Fault;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFolder;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.http.FaultRelay;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockRule;
import software.amazon.awssdk.services.sts.StsClient;

/** An archive in a real S3 server. {@code minio} must be on the path, where {@code itests/verify --full} puts it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class MinioTest {

    private static final AwsCredentials CREDENTIALS = AwsBasicCredentials.create("backup", "not-a-real-key");

    private static final String LOCKED = "locked-backups";

    /** The rights that the manual asks for. */
    private static final String WITHOUT_DELETING = """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": ["arn:aws:s3:::*"],
              "Action": ["s3:ListBucket", "s3:GetObject", "s3:PutObject", "s3:AbortMultipartUpload"]}]}""";

    private AwsCredentials restricted;
    private Program minio;
    private String url;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        String address = "127.0.0.1:" + Ports.free();
        url = "http://" + address;
        ProcessBuilder command = new ProcessBuilder(
                "minio", "server", "--address=" + address, "--certs-dir=" + directory + "/certs", directory + "/data");
        command.environment()
                .putAll(Map.of(
                        "MINIO_ROOT_USER",
                        CREDENTIALS.accessKeyId(),
                        "MINIO_ROOT_PASSWORD",
                        CREDENTIALS.secretAccessKey(),
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        minio = Program.start(command, directory.resolve("minio.log"));
        minio.await("MinIO to serve", () -> Http.succeeds(url + "/minio/health/cluster"));
        try (S3Client s3 = asRoot(S3Client.builder().forcePathStyle(true));
                StsClient sts = asRoot(StsClient.builder())) {
            s3.createBucket(it -> it.bucket("backups"));
            s3.createBucket(it -> it.bucket(LOCKED).objectLockEnabledForBucket(true));
            ObjectLockRule rule = ObjectLockRule.builder()
                    .defaultRetention(it -> it.mode("COMPLIANCE").days(1))
                    .build();
            s3.putObjectLockConfiguration(it -> it.bucket(LOCKED)
                    .objectLockConfiguration(
                            lock -> lock.objectLockEnabled("Enabled").rule(rule)));
            var session = sts.assumeRole(it -> it.policy(WITHOUT_DELETING).durationSeconds(43_200))
                    .credentials();
            restricted = AwsSessionCredentials.create(
                    session.accessKeyId(), session.secretAccessKey(), session.sessionToken());
        }
    }

    private <B extends AwsClientBuilder<B, C>, C> C asRoot(B builder) {
        return builder.endpointOverride(URI.create(url))
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(CREDENTIALS))
                .build();
    }

    @AfterAll
    void stop() {
        minio.close();
    }

    private static ArchiveStore open(String endpoint, String path) {
        return new ArchiveFolder(S3Store.open("backups", endpoint, true, "", CREDENTIALS, Vendor.PATIENT), path);
    }

    private ArchiveStore openLocked(String endpoint, BucketConnection connection, String path) {
        return new ArchiveFolder(S3Store.open(LOCKED, endpoint, true, "", restricted, connection), path);
    }

    @Seeded(count = 1)
    void archiveUnderObjectLockOutlivesFaultsAtAnyRequest(long seed, @TempDir Path directory) throws Exception {
        new OutageScenario(seed, Duration.ofSeconds(1))
                .run(directory, url, (server, connection) -> openLocked(server, connection, "seed" + seed));
    }

    @Test
    void multipartUploadUnderObjectLockOutlivesALostResponseAndCannotBeDeleted() throws IOException {
        byte[] large = new byte[Bucket.PART_BYTES + 12_345];
        new Random(1).nextBytes(large);
        try (FaultRelay relay = new FaultRelay(url);
                ArchiveStore store = openLocked(relay.url(), Vendor.PATIENT, "large")) {
            relay.once(FaultRelay.Fault.LOSE_RESPONSE, head -> head.startsWith("POST") && head.contains("uploadId"));
            store.put("db", new ByteArrayInputStream(large));
            relay.once(FaultRelay.Fault.CUT_RESPONSE, head -> true);
            try (InputStream content = store.get("db")) {
                assertThat(Arrays.mismatch(content.readAllBytes(), large)).isEqualTo(-1);
            }
            assertThatThrownBy(() -> store.delete("db")).hasMessageContaining("403");
        }
        try (ArchiveStore stranger =
                S3Store.open(LOCKED, url, true, "", AwsBasicCredentials.create("nobody", "none"), Vendor.PATIENT)) {
            assertThatThrownBy(() -> stranger.put("db", new ByteArrayInputStream(large, 0, Bucket.PART_BYTES - 1)))
                    .hasMessageContaining("403");
        }
    }

    @Test
    void overwrittenAndDeletedArchiveIsRestoredFromLockedVersions(@TempDir Path directory) throws Exception {
        try (ArchiveStore store =
                new ArchiveFolder(S3Store.open(LOCKED, url, true, "", CREDENTIALS, Vendor.PATIENT), "a b+c")) {
            DeletionScenario.run(directory, store, InstantSource.system());
            assertThat(store.asOf("", Instant.now()).list()).isEmpty();
        }
    }

    @Test
    void listsVersionsBeyondOnePage() throws IOException {
        try (ArchiveStore store =
                new ArchiveFolder(S3Store.open(LOCKED, url, true, "", CREDENTIALS, Vendor.PATIENT), "d e")) {
            for (int i = 0; i < 1_020; i++) {
                store.put("file" + i / 3, new ByteArrayInputStream(new byte[1]));
            }
            assertThat(store.asOf("", Instant.now()).list()).hasSize(340);
        }
    }

    @Test
    void replacesOnlyTheVersionThatIsNamed() throws IOException {
        try (ArchiveStore store = open(url, "versions")) {
            String first = store.replace("m", new byte[] {1}, ArchiveStore.NO_VERSION);
            assertThatThrownBy(() -> store.replace("m", new byte[] {2}, ArchiveStore.NO_VERSION))
                    .isInstanceOf(ConflictException.class);
            assertThat(store.replace("m", new byte[] {3}, first)).isNotEqualTo(first);
            assertThatThrownBy(() -> store.replace("m", new byte[] {4}, first)).isInstanceOf(ConflictException.class);
        }
    }

    @Test
    void downloadThatIsCutFailsInsteadOfEnding() throws IOException {
        byte[] large = new byte[Bucket.PART_BYTES + 12_345];
        new Random(1).nextBytes(large);
        try (S3Proxy proxy = new S3Proxy(url, CREDENTIALS);
                ArchiveStore store = open(proxy.url(), "large")) {
            store.put("db", new ByteArrayInputStream(large));
            try (InputStream content = store.get("db")) {
                assertThat(Arrays.mismatch(content.readAllBytes(), large)).isEqualTo(-1);
            }
            proxy.faults = () -> Fault.CUT;
            try (InputStream content = store.get("db")) {
                assertThatThrownBy(content::readAllBytes).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void encryptedArchiveOutlivesErrorsSlowAnswersAndASecondArchiver(@TempDir Path directory) throws Exception {
        try (S3Proxy proxy = new S3Proxy(url, CREDENTIALS);
                ArchiveStore faulty = open(proxy.url(), "etcd/prod");
                ArchiveStore direct = open(url, "etcd/prod");
                Simulation simulation = new Simulation(directory, faulty, direct)) {
            Archiver.Settings settings =
                    new Archiver.Settings(Duration.ofDays(1), null).encryptedWith(simulation.rotateKey());
            Random random = new Random(1);
            List<Fault> faults = List.of(Fault.REFUSED, Fault.RESPONSE_LOST, Fault.SLOW, Fault.CUT);
            proxy.faults = () -> random.nextInt(4) == 0 ? faults.get(random.nextInt(faults.size())) : Fault.NONE;
            simulation.start(settings);
            simulation.settle();
            Map<Long, Map<String, String>> held = new TreeMap<>();
            for (int round = 0; round < 6; round++) {
                simulation.putAndSettle("k" + round);
                held.put(simulation.cluster.revision(), simulation.cluster.keys());
                simulation.pass(Duration.ofHours(9));
            }
            Archiver.Run first = simulation.startBeside(settings);
            simulation.putAndSettle("taken over");
            proxy.faults = () -> Fault.NONE;
            simulation.assertFenced(first);

            assertThat(proxy.injected).contains(Fault.values());
            assertThat(proxy.laterPages).hasPositiveValue();
            assertThat(simulation.messages).noneMatch(line -> line.contains("damaged") || line.contains("missing"));
            for (Map.Entry<Long, Map<String, String>> point : held.entrySet()) {
                assertThat(simulation.restore(new Target(Target.Kind.REVISION, point.getKey())))
                        .isEqualTo(point.getValue());
            }
            assertExpiresAndFallsSilent(simulation, proxy);
        }
    }

    private static void assertExpiresAndFallsSilent(Simulation simulation, S3Proxy proxy) throws Exception {
        for (int days : new int[] {1, 8}) {
            simulation.pass(Duration.ofDays(days));
            simulation.settle();
        }
        assertThat(simulation.catalog().all(ArchiveFile.Kind.BASE)).hasSize(1);
        int writes = proxy.writes.get();
        simulation.pass(Duration.ofDays(1));
        simulation.steps(30);
        assertThat(proxy.writes).hasValue(writes);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(simulation.cluster.keys());
        simulation.assertVerifies();
    }
}
