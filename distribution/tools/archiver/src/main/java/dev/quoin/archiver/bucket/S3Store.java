package dev.quoin.archiver.bucket;

import static dev.quoin.archiver.bucket.Bucket.PART_BYTES;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_IMPLEMENTED;
import static java.net.HttpURLConnection.HTTP_PARTIAL;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** A bucket of Amazon S3 or of a store that speaks its protocol. */
public final class S3Store implements ObjectApi {
    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final int CHUNK_BYTES = 1 << 16;

    /** The answers to a condition that does not hold, and of a store that has no conditional writes. */
    private static final Set<Integer> CONDITION_FAILED = Set.of(HTTP_PRECON_FAILED, HTTP_NOT_IMPLEMENTED);

    private final S3Client client;
    private final String bucket;

    /** Whether a write is first tried with {@code If-None-Match}; see {@link #commit}. */
    private volatile boolean createOnly;

    private S3Store(
            S3ClientBuilder builder, String bucket, String endpoint, boolean pathStyle, BucketConnection connection) {
        BackoffStrategy backoff =
                BackoffStrategy.exponentialDelayHalfJitter(connection.retryDelay(), connection.retryDelayMax());
        // Many compatible stores know neither trailing checksums nor chunked signatures. All know Content-MD5,
        // which also satisfies Object Lock.
        builder.httpClient(new AwsTransport(connection.http()))
                .overrideConfiguration(builder.overrideConfiguration().toBuilder()
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(BucketConnection.ATTEMPTS_MAX)
                                .backoffStrategy(backoff)
                                .throttlingBackoffStrategy(backoff)
                                .build())
                        .build())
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
    public static Bucket open(
            String bucket,
            String endpoint,
            boolean pathStyle,
            String region,
            AwsCredentials credentials,
            BucketConnection connection) {
        S3ClientBuilder builder = S3Client.builder()
                .region(region.isEmpty() ? Region.US_EAST_1 : Region.of(region))
                .overrideConfiguration(
                        it -> it.defaultProfileFile(ProfileFile.aggregator().build()))
                .credentialsProvider(StaticCredentialsProvider.create(credentials));
        return new Bucket(new S3Store(builder, bucket, endpoint, pathStyle, connection), connection);
    }

    /** With the SDK's default credentials: from the environment, a profile, or the role of a service account or an instance. */
    public static Bucket ambient(String bucket, String endpoint, boolean pathStyle, BucketConnection connection)
            throws IOException {
        try {
            // The SDK's own chain would ask the instance metadata service, and fail outside EC2.
            Region region = new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                    .getRegion();
            return new Bucket(
                    new S3Store(S3Client.builder().region(region), bucket, endpoint, pathStyle, connection),
                    connection);
        } catch (RuntimeException e) {
            throw new RefusedException("the AWS settings are not valid: " + e.getMessage());
        }
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        upload(key, content, this::commit);
    }

    @Override
    public void create(String key, InputStream content) throws IOException {
        try {
            upload(key, content, request -> request.send("*"));
        } catch (S3Exception e) {
            if (CONDITION_FAILED.contains(e.statusCode())) {
                throw new ConflictException(key);
            }
            throw e;
        }
    }

    private void upload(String key, InputStream content, Committer committer) throws IOException {
        Deque<ByteString> first = new ArrayDeque<>(List.of(part(content)));
        if (first.element().size() < PART_BYTES) {
            committer.commit(ifNoneMatch -> putObject(key, first.element(), it -> it.ifNoneMatch(ifNoneMatch)));
        } else {
            putParts(key, first, content, committer);
        }
    }

    private interface Committer {
        void commit(Commit request) throws IOException;
    }

    private interface Commit {
        void send(@Nullable String ifNoneMatch) throws IOException;
    }

    /**
     * Sends the request that makes an object appear. A bucket policy forbids overwrites by demanding {@code If-None-Match}, which
     * some compatible stores refuse. So a refused request is sent in the other form, and the form that worked is remembered.
     */
    private void commit(Commit request) throws IOException {
        boolean conditional = createOnly;
        try {
            request.send(conditional ? "*" : null);
        } catch (S3Exception e) {
            if (e.statusCode() != (conditional ? HTTP_PRECON_FAILED : HTTP_FORBIDDEN)) {
                throw e;
            }
            try {
                request.send(conditional ? null : "*");
            } catch (S3Exception other) {
                throw conditional ? other : e;
            }
            createOnly = !conditional;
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
            if (e instanceof NoSuchKeyException || CONDITION_FAILED.contains(status(e))) {
                throw new ConflictException(key);
            }
            throw e;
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
    private void putParts(String key, Deque<ByteString> first, InputStream content, Committer committer)
            throws IOException {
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
            committer.commit(ifNoneMatch -> client.completeMultipartUpload(it -> it.bucket(bucket)
                    .key(key)
                    .uploadId(id)
                    .ifNoneMatch(ifNoneMatch)
                    .multipartUpload(all -> all.parts(parts))));
        } catch (IOException | RuntimeException e) {
            try {
                client.abortMultipartUpload(it -> it.bucket(bucket).key(key).uploadId(id));
            } catch (RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    private static RequestBody body(ByteString bytes) {
        return RequestBody.fromContentProvider(bytes::newInput, bytes.size(), CONTENT_TYPE);
    }

    @Override
    public Download get(String key, @Nullable String versionId, long offset) throws IOException {
        try {
            ResponseInputStream<GetObjectResponse> object = client.getObject(it -> it.bucket(bucket)
                    .key(key)
                    .versionId(versionId)
                    .range(offset == 0 ? null : "bytes=" + offset + "-"));
            GetObjectResponse response = object.response();
            return new Download(
                    object,
                    Strings.nullToEmpty(response.eTag()),
                    response.sdkHttpResponse().statusCode() == HTTP_PARTIAL ? offset : 0,
                    response.contentLength());
        } catch (NoSuchKeyException e) {
            throw new FileNotFoundException(bucket + "/" + key + " does not exist");
        }
    }

    @Override
    public Page<String> list(String prefix, @Nullable String token) throws IOException {
        // Without the encoding, one key with a control character makes the whole page invalid XML.
        ListObjectsV2Response page = client.listObjectsV2(
                it -> it.bucket(bucket).prefix(prefix).continuationToken(token).encodingType(EncodingType.URL));
        String next = Strings.nullToEmpty(page.nextContinuationToken());
        if (next.isEmpty() && Objects.equals(page.isTruncated(), true)) {
            throw new IOException(
                    "a listing is incomplete, and has no continuation token; the server must support ListObjectsV2");
        }
        return new Page<>(
                page.contents().stream()
                        .map(object -> Strings.nullToEmpty(object.key()))
                        .toList(),
                next);
    }

    /** A token is the marker of the version, a line end, and the marker of the key. */
    @Override
    public Page<Version> versions(String prefix, @Nullable String token) throws IOException {
        String[] markers = Objects.requireNonNullElse(token, "\n").split("\n", 2);
        ListObjectVersionsResponse page;
        try {
            page = client.listObjectVersions(it -> it.bucket(bucket)
                    .prefix(prefix)
                    .versionIdMarker(Strings.emptyToNull(markers[0]))
                    .keyMarker(Strings.emptyToNull(markers[1]))
                    .encodingType(EncodingType.URL));
        } catch (S3Exception e) {
            if (e.statusCode() == HTTP_FORBIDDEN) {
                throw new IOException(
                        e.getMessage()
                                + "; earlier versions need the rights s3:ListBucketVersions and s3:GetObjectVersion",
                        e);
            }
            throw e;
        }
        // Amazon's times are whole seconds, and the SDK loses the order of a version and a marker. The stable sort lets
        // the version count then, because a file too many does an archive no harm.
        List<Version> versions = new ArrayList<>();
        page.versions().forEach(it -> versions.add(new Version(it.key(), it.versionId(), it.lastModified(), null)));
        page.deleteMarkers()
                .forEach(it ->
                        versions.add(new Version(it.key(), it.versionId(), it.lastModified(), it.lastModified())));
        versions.sort(Comparator.comparing(Version::key));
        return new Page<>(
                versions,
                Objects.equals(page.isTruncated(), true)
                        ? Strings.nullToEmpty(page.nextVersionIdMarker()) + "\n"
                                + Strings.nullToEmpty(page.nextKeyMarker())
                        : "");
    }

    @Override
    public void delete(String key) {
        try {
            client.deleteObject(it -> it.bucket(bucket).key(key));
        } catch (NoSuchKeyException e) {
            // Unlike Amazon's, some stores report that the object is already gone.
        }
    }

    @Override
    public int status(Exception failure) {
        return failure instanceof S3Exception refusal ? refusal.statusCode() : 0;
    }

    @Override
    public String describe(Exception failure) {
        return "S3 bucket " + bucket + ": "
                + (failure instanceof SdkException ? failure.getMessage() : failure.toString());
    }

    @Override
    public void close() {
        client.close();
    }
}
