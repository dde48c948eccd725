package dev.quoin.archiver.bucket;

import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_PRECON_FAILED;

import com.google.common.base.Strings;
import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import dev.quoin.archiver.store.ConflictException;
import dev.quoin.archiver.store.RefusedException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** A bucket of Amazon S3 or of a store that speaks its protocol. */
public final class S3Store implements Bucket {
    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final int CHUNK_BYTES = 1 << 16;

    /** The answers to a condition that does not hold, and of a store that has no conditional writes. */
    private static final Set<Integer> CONDITION_FAILED = Set.of(HTTP_PRECON_FAILED, HTTP_NOT_IMPLEMENTED);

    private final S3Client client;
    private final String bucket;

    private S3Store(S3ClientBuilder builder, String bucket, String endpoint, boolean pathStyle) {
        // Many compatible stores know neither trailing checksums nor chunked signatures; all know Content-MD5.
        builder.httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(Duration.ofSeconds(10))
                        .socketTimeout(Duration.ofMinutes(1)))
                .defaultsMode(DefaultsMode.LEGACY)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(it -> it.chunkedEncodingEnabled(false))
                .forcePathStyle(pathStyle);
        if (endpoint.isEmpty()) {
            builder.crossRegionAccessEnabled(true);
        } else {
            builder.endpointOverride(URI.create(endpoint));
        }
        this.client = builder.build();
        this.bucket = bucket;
    }

    /**
     * Takes nothing from the machine's AWS profile.
     *
     * @param endpoint empty for Amazon's
     * @param region empty for the default
     */
    public static S3Store open(
            String bucket, String endpoint, boolean pathStyle, String region, AwsCredentials credentials) {
        S3ClientBuilder builder = S3Client.builder()
                .region(region.isEmpty() ? Region.US_EAST_1 : Region.of(region))
                .overrideConfiguration(
                        it -> it.defaultProfileFile(ProfileFile.aggregator().build()))
                .credentialsProvider(StaticCredentialsProvider.create(credentials));
        return new S3Store(builder, bucket, endpoint, pathStyle);
    }

    /** With the SDK's default credentials: from the environment, a profile, or the role of a service account or an instance. */
    public static S3Store ambient(String bucket, String endpoint, boolean pathStyle) throws IOException {
        try {
            // The SDK's own chain would ask the instance metadata service, and fail outside EC2.
            Region region = new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                    .getRegion();
            return new S3Store(S3Client.builder().region(region), bucket, endpoint, pathStyle);
        } catch (SdkException | IllegalArgumentException e) {
            throw new RefusedException("the AWS settings are not valid: " + e.getMessage());
        }
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        try {
            Deque<ByteString> first = new ArrayDeque<>(List.of(part(content)));
            if (first.element().size() < PART_BYTES) {
                putObject(key, first.remove(), it -> {});
            } else {
                putParts(key, first, content);
            }
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public String replace(String key, byte[] content, String version) throws IOException {
        try {
            return putObject(
                    key,
                    ByteString.copyFrom(content),
                    version.isEmpty() ? it -> it.ifNoneMatch("*") : it -> it.ifMatch(version));
        } catch (SdkException e) {
            boolean conflict = e instanceof NoSuchKeyException
                    || (e instanceof S3Exception refusal && CONDITION_FAILED.contains(refusal.statusCode()));
            throw conflict ? new ConflictException(key) : failure(e);
        }
    }

    private String putObject(String key, ByteString bytes, Consumer<PutObjectRequest.Builder> condition)
            throws IOException {
        String md5 = Md5Utils.md5AsBase64(bytes.newInput());
        return Strings.nullToEmpty(client.putObject(
                        it -> condition.accept(it.bucket(bucket).key(key).contentMD5(md5)), body(bytes))
                .eTag());
    }

    /** In small arrays, for which a small heap has room. */
    private static ByteString part(InputStream content) throws IOException {
        return ByteString.readFrom(ByteStreams.limit(content, PART_BYTES), 1 << 10, CHUNK_BYTES);
    }

    /** @param first has the first part, and is emptied so that one part at a time is in memory */
    private void putParts(String key, Deque<ByteString> first, InputStream content) throws IOException {
        String id = client.createMultipartUpload(
                        it -> it.bucket(bucket).key(key).contentType(CONTENT_TYPE))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (ByteString bytes = first.remove(); !bytes.isEmpty(); bytes = part(content)) {
                int number = parts.size() + 1;
                String md5 = Md5Utils.md5AsBase64(bytes.newInput());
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

    private static RequestBody body(ByteString bytes) {
        return RequestBody.fromContentProvider(bytes::newInput, bytes.size(), CONTENT_TYPE);
    }

    @Override
    public Versioned getVersioned(String key) throws IOException {
        try {
            ResponseInputStream<GetObjectResponse> object =
                    client.getObject(it -> it.bucket(bucket).key(key));
            return new Versioned(
                    new ResponseBody(object, object.response().contentLength()),
                    Strings.nullToEmpty(object.response().eTag()));
        } catch (NoSuchKeyException e) {
            throw new FileNotFoundException(bucket + "/" + key + " does not exist");
        } catch (SdkException e) {
            throw failure(e);
        }
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        try {
            for (S3Object object : client.listObjectsV2Paginator(
                            it -> it.bucket(bucket).prefix(prefix))
                    .contents()) {
                each.accept(object.key());
            }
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
