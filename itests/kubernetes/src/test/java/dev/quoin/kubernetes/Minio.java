package dev.quoin.kubernetes;

import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A real S3 server on the node's address, with one bucket. */
final class Minio implements AutoCloseable {
    static final String BUCKET = "my-bucket";
    static final String USER = "backup";
    static final String PASSWORD = "not-a-real-key";

    private final String address = Node.ADDRESS + ":9000";
    private final Process process;
    private final S3Client client;

    Minio(Path directory) throws IOException {
        process = Programs.start(
                "minio",
                List.of(
                        "minio",
                        "server",
                        "--address=" + address,
                        Files.createDirectories(directory).toString()),
                Map.of(
                        "MINIO_ROOT_USER",
                        USER,
                        "MINIO_ROOT_PASSWORD",
                        PASSWORD,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        client = S3Client.builder()
                .endpointOverride(URI.create(url()))
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .defaultsMode(DefaultsMode.LEGACY)
                .overrideConfiguration(
                        it -> it.defaultProfileFile(ProfileFile.aggregator().build()))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(USER, PASSWORD)))
                .build();
    }

    void createBucket() {
        Kubernetes.eventually("MinIO")
                .failFast("MinIO ended", () -> !process.isAlive())
                .until(() -> Http.succeeds(url() + "/minio/health/cluster"));
        client.createBucket(it -> it.bucket(BUCKET));
    }

    String url() {
        return "http://" + address;
    }

    List<String> keys() {
        return client.listObjectsV2(it -> it.bucket(BUCKET)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    byte[] get(String key) {
        return client.getObjectAsBytes(it -> it.bucket(BUCKET).key(key)).asByteArray();
    }

    void put(String key, byte[] bytes) {
        client.putObject(it -> it.bucket(BUCKET).key(key), RequestBody.fromBytes(bytes));
    }

    @Override
    public void close() {
        client.close();
        process.destroyForcibly().onExit().join();
    }
}
