package dev.quoin.operator.storage;

import dev.quoin.operator.runtime.SecretData;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** A bucket of Amazon S3 or of a store that speaks its protocol. */
final class S3Store implements BackupStore {
    private static final String CONTENT_TYPE = "application/octet-stream";

    private final S3Client client;
    private final String bucket;

    private S3Store(S3ClientBuilder builder, Location location) {
        // Many compatible stores know neither trailing checksums nor chunked signatures; all know Content-MD5.
        builder.httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofSeconds(10))
                        .socketTimeout(Duration.ofMinutes(1)))
                .defaultsMode(DefaultsMode.LEGACY)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(it -> it.chunkedEncodingEnabled(false))
                .forcePathStyle(location.pathStyle());
        if (location.endpoint().isEmpty()) {
            builder.crossRegionAccessEnabled(true);
        } else {
            builder.endpointOverride(URI.create(location.endpoint()));
        }
        this.client = builder.build();
        this.bucket = location.bucket();
    }

    /** Only keys and the region are taken from the profile: other settings could run commands in the operator's pod. */
    static S3Store open(Location location, SecretData secret) throws IOException {
        Map<String, String> profile = new HashMap<>(profile(secret, "config", ProfileFile.Type.CONFIGURATION));
        profile.putAll(profile(secret, "credentials", ProfileFile.Type.CREDENTIALS));
        String id = profile.getOrDefault("aws_access_key_id", "");
        String key = profile.getOrDefault("aws_secret_access_key", "");
        String token = profile.getOrDefault("aws_session_token", "");
        String region = profile.getOrDefault("region", "");
        if (id.isEmpty() || key.isEmpty()) {
            throw secret.problem(
                    "needs a key credentials with aws_access_key_id and aws_secret_access_key under [default]");
        }
        if (!region.matches("[\\w-]*")) {
            throw secret.problem("has an invalid region");
        }
        S3ClientBuilder builder = S3Client.builder()
                .region(region.isEmpty() ? Region.US_EAST_1 : Region.of(region))
                .overrideConfiguration(
                        it -> it.defaultProfileFile(ProfileFile.aggregator().build()))
                .credentialsProvider(StaticCredentialsProvider.create(
                        token.isEmpty()
                                ? AwsBasicCredentials.create(id, key)
                                : AwsSessionCredentials.create(id, key, token)));
        return new S3Store(builder, location);
    }

    /** With the SDK's default credentials, such as an IAM role of the service account. */
    static S3Store ambient(Location location) {
        return new S3Store(
                S3Client.builder().region(Region.of(System.getenv().getOrDefault("AWS_REGION", "us-east-1"))),
                location);
    }

    private static Map<String, String> profile(SecretData secret, String key, ProfileFile.Type type)
            throws IOException {
        try {
            // The SDK would read an indented line as the continuation of the one before.
            String text = secret.optional(key).replaceAll("(?m)^[ \\t]+(?=aws_|region\\b|\\[)", "");
            return ProfileFile.builder()
                    .type(type)
                    .content(text)
                    .build()
                    .profile("default")
                    .map(it -> it.properties())
                    .orElse(Map.of());
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw secret.problem("has a key " + key + " that is not an AWS profile file: " + e.getMessage());
        }
    }

    @Override
    public void put(String key, InputStream content, long size) throws IOException {
        try {
            if (size <= PART_BYTES) {
                byte[] bytes = content.readAllBytes();
                client.putObject(it -> it.bucket(bucket).key(key).contentMD5(Md5Utils.md5AsBase64(bytes)), body(bytes));
            } else {
                putParts(key, content);
            }
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    private void putParts(String key, InputStream content) throws IOException {
        String id = client.createMultipartUpload(
                        it -> it.bucket(bucket).key(key).contentType(CONTENT_TYPE))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (byte[] bytes = content.readNBytes(PART_BYTES);
                    bytes.length > 0;
                    bytes = content.readNBytes(PART_BYTES)) {
                int number = parts.size() + 1;
                String md5 = Md5Utils.md5AsBase64(bytes);
                String tag = client.uploadPart(
                                it -> it.bucket(bucket)
                                        .key(key)
                                        .uploadId(id)
                                        .partNumber(number)
                                        .contentMD5(md5),
                                body(bytes))
                        .eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
            client.completeMultipartUpload(
                    it -> it.bucket(bucket).key(key).uploadId(id).multipartUpload(all -> all.parts(parts)));
        } catch (IOException | RuntimeException e) {
            try {
                client.abortMultipartUpload(it -> it.bucket(bucket).key(key).uploadId(id));
            } catch (SdkException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private static RequestBody body(byte[] bytes) {
        return RequestBody.fromContentProvider(() -> new ByteArrayInputStream(bytes), bytes.length, CONTENT_TYPE);
    }

    @Override
    public InputStream get(String key) throws IOException {
        try {
            return client.getObject(it -> it.bucket(bucket).key(key));
        } catch (NoSuchKeyException e) {
            throw new FileNotFoundException(bucket + "/" + key + " does not exist");
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        try {
            List<String> keys = new ArrayList<>();
            for (S3Object object : client.listObjectsV2Paginator(
                            it -> it.bucket(bucket).prefix(prefix))
                    .contents()) {
                BackupStore.collect(keys, object.key());
            }
            return keys;
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            client.deleteObject(it -> it.bucket(bucket).key(key));
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    private IOException failure(SdkException e) {
        return new IOException("S3 bucket " + bucket + ": " + e.getMessage(), e);
    }

    @Override
    public void close() {
        client.close();
    }
}
