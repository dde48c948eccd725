package dev.quoin.archiver.bucket;

import static dev.quoin.archiver.bucket.Bucket.PART_BYTES;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.googleapis.media.MediaHttpUploader;
import com.google.api.client.googleapis.media.MediaHttpUploaderProgressListener;
import com.google.api.client.http.HttpBackOffIOExceptionHandler;
import com.google.api.client.http.HttpBackOffUnsuccessfulResponseHandler;
import com.google.api.client.http.HttpHeaders;
import com.google.api.client.http.HttpRequest;
import com.google.api.client.http.HttpRequestFactory;
import com.google.api.client.http.HttpRequestInitializer;
import com.google.api.client.http.HttpResponse;
import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.InputStreamContent;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.client.util.ExponentialBackOff;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.StorageScopes;
import com.google.api.services.storage.model.Objects;
import com.google.api.services.storage.model.StorageObject;
import com.google.auth.http.HttpCredentialsAdapter;
import com.google.auth.http.HttpTransportFactory;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** A bucket of Google Cloud Storage, through its JSON API. */
public final class GcsStore implements ObjectApi {

    /** The transport with which credentials fetch their tokens. */
    public static final HttpTransportFactory TOKEN_TRANSPORT =
            () -> new GoogleTransport(BucketConnection.DEFAULT.http());

    /** Request Timeout and Too Many Requests. */
    private static final Set<Integer> TRY_AGAIN = Set.of(408, 429);

    private final Storage storage;
    private final String bucket;

    private GcsStore(String bucket, String endpoint, GoogleCredentials credentials, BucketConnection connection) {
        HttpCredentialsAdapter adapter =
                new HttpCredentialsAdapter(credentials.createScoped(StorageScopes.DEVSTORAGE_READ_WRITE));
        this.storage = client(
                new GoogleTransport(connection.http()),
                endpoint.isEmpty() ? "" : endpoint + "/",
                request -> prepare(request, adapter, connection));
        this.bucket = bucket;
    }

    private static Storage client(HttpTransport transport, String rootUrl, HttpRequestInitializer initializer) {
        Storage.Builder builder = new Storage.Builder(transport, GsonFactory.getDefaultInstance(), initializer)
                .setApplicationName("quoin");
        return (rootUrl.isEmpty() ? builder : builder.setRootUrl(rootUrl)).build();
    }

    /** With the given credentials. An empty endpoint is Google's. */
    public static Bucket open(
            String bucket, String endpoint, GoogleCredentials credentials, BucketConnection connection) {
        return new Bucket(new GcsStore(bucket, endpoint, credentials, connection), connection);
    }

    /** With application default credentials, such as a workload identity. */
    public static Bucket ambient(String bucket, String endpoint, BucketConnection connection) throws IOException {
        try {
            return open(bucket, endpoint, GoogleCredentials.getApplicationDefault(TOKEN_TRANSPORT), connection);
        } catch (RuntimeException e) {
            // The SDK's message may quote the file.
            throw new IOException(
                    "Google's application default credentials are not valid; check GOOGLE_APPLICATION_CREDENTIALS");
        }
    }

    private static void prepare(HttpRequest request, HttpCredentialsAdapter credentials, BucketConnection connection)
            throws IOException {
        try {
            credentials.initialize(request);
        } catch (IOException e) {
            // A missing token file, or a 404 of the token endpoint, must not look like a missing object.
            throw new IOException("failed to get an access token: " + e.getMessage(), e);
        }
        ExponentialBackOff backoff = new ExponentialBackOff.Builder()
                .setInitialIntervalMillis((int) connection.retryDelay().toMillis())
                .setMultiplier(2)
                .build();
        request.setNumberOfRetries(BucketConnection.ATTEMPTS_MAX - 1)
                .setIOExceptionHandler(new HttpBackOffIOExceptionHandler(backoff))
                .setUnsuccessfulResponseHandler(new HttpBackOffUnsuccessfulResponseHandler(backoff)
                        .setBackOffRequired(response ->
                                response.getStatusCode() / 100 == 5 || TRY_AGAIN.contains(response.getStatusCode())));
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        insert(key, content).execute();
    }

    @Override
    public String replace(String key, byte[] content, String version) throws IOException {
        try {
            StorageObject stored = insert(key, new ByteArrayInputStream(content))
                    .setIfGenerationMatch(version.isEmpty() ? 0 : Long.parseLong(version))
                    .execute();
            return stored.getGeneration() == null
                    ? ArchiveStore.NO_VERSION
                    : stored.getGeneration().toString();
        } catch (IOException e) {
            throw status(e) == HttpURLConnection.HTTP_PRECON_FAILED ? new ConflictException(key) : e;
        }
    }

    private Storage.Objects.Insert insert(String key, InputStream content) throws IOException {
        // The uploader has no hook for the headers of a chunk, so each upload has a client of its own.
        Checksum checksum = new CRC32C();
        HttpRequestFactory requests = storage.getRequestFactory();
        Storage uploading = client(requests.getTransport(), storage.getRootUrl(), request -> {
            requests.getInitializer().initialize(request);
            request.setInterceptor(sent -> addChecksum(sent.getHeaders(), checksum));
        });
        // Without a length the uploader buffers each chunk, and so can repeat it.
        Storage.Objects.Insert insert = uploading
                .objects()
                .insert(
                        bucket,
                        new StorageObject().setName(key),
                        new InputStreamContent("application/octet-stream", new CheckedInputStream(content, checksum)));
        insert.getMediaHttpUploader().setChunkSize(PART_BYTES).setProgressListener(new ChunkAttempts());
        insert.setDisableGZipContent(true);
        return insert;
    }

    /** Google verifies the checksum in the request that completes an upload, which is one that states the total size. */
    private static void addChecksum(HttpHeaders headers, Checksum checksum) {
        String range = headers.getContentRange();
        if (range != null && !range.endsWith("/*")) {
            headers.set(
                    "X-Goog-Hash",
                    "crc32c=" + Base64.getEncoder().encodeToString(Ints.toByteArray((int) checksum.getValue())));
        }
    }

    /** The SDK sends a failing chunk again without limit, as long as the server answers its queries for the upload's status. */
    private static final class ChunkAttempts implements MediaHttpUploaderProgressListener {
        private long uploaded;
        private int failed;

        @Override
        public void progressChanged(MediaHttpUploader uploader) throws IOException {
            if (uploader.getUploadState() == MediaHttpUploader.UploadState.MEDIA_IN_PROGRESS) {
                failed = uploader.getNumBytesUploaded() > uploaded ? 0 : failed + 1;
                uploaded = uploader.getNumBytesUploaded();
                if (failed == BucketConnection.ATTEMPTS_MAX) {
                    throw new IOException("the upload makes no progress after " + uploaded + " bytes");
                }
            }
        }
    }

    @Override
    public Download get(String key, @Nullable String versionId, long offset) throws IOException {
        try {
            Storage.Objects.Get request = storage.objects()
                    .get(bucket, key)
                    .setGeneration(versionId == null ? null : Long.valueOf(versionId));
            // An offset into a compressed response would not be one into the content.
            request.getRequestHeaders()
                    .setAcceptEncoding("identity")
                    .setRange(offset == 0 ? null : "bytes=" + offset + "-");
            HttpResponse response = request.executeMedia();
            HttpHeaders headers = response.getHeaders();
            return new Download(
                    response.getContent(),
                    Strings.nullToEmpty(headers.getFirstHeaderStringValue("x-goog-generation")),
                    response.getStatusCode() == HttpURLConnection.HTTP_PARTIAL ? offset : 0,
                    response.getContentEncoding() == null ? headers.getContentLength() : null);
        } catch (IOException e) {
            throw notFound(e) ? new FileNotFoundException(bucket + "/" + key + " does not exist") : e;
        }
    }

    @Override
    public Page<String> list(String prefix, @Nullable String token) throws IOException {
        Objects page = storage.objects()
                .list(bucket)
                .setPrefix(prefix)
                .setPageToken(token)
                .setFields("items(name),nextPageToken")
                .execute();
        return page(page, object -> Strings.nullToEmpty(object.getName()));
    }

    @Override
    public Page<Version> versions(String prefix, @Nullable String token) throws IOException {
        Objects page = storage.objects()
                .list(bucket)
                .setPrefix(prefix)
                .setVersions(true)
                .setPageToken(token)
                .setFields("items(name,generation,timeCreated,timeDeleted),nextPageToken")
                .execute();
        return page(
                page,
                object -> new Version(
                        Strings.nullToEmpty(object.getName()),
                        object.getGeneration().toString(),
                        Instant.ofEpochMilli(object.getTimeCreated().getValue()),
                        object.getTimeDeleted() == null
                                ? null
                                : Instant.ofEpochMilli(object.getTimeDeleted().getValue())));
    }

    private static <T> Page<T> page(Objects page, Function<StorageObject, T> item) {
        List<StorageObject> items = page.getItems() == null ? List.of() : page.getItems();
        return new Page<>(items.stream().map(item).toList(), Strings.nullToEmpty(page.getNextPageToken()));
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            storage.objects().delete(bucket, key).execute();
        } catch (IOException e) {
            if (!notFound(e)) {
                throw e;
            }
        }
    }

    private boolean notFound(IOException e) {
        return status(e) == HttpURLConnection.HTTP_NOT_FOUND;
    }

    @Override
    public int status(Exception failure) {
        return failure instanceof HttpResponseException refusal ? refusal.getStatusCode() : 0;
    }

    /** The SDK's message has the request's URL, and that of a resumable upload grants access to it. */
    @Override
    public String describe(Exception failure) {
        String reason = status(failure) == 0 ? failure.toString() : "HTTP " + status(failure);
        if (failure instanceof GoogleJsonResponseException refusal && refusal.getDetails() != null) {
            reason += " " + refusal.getDetails().getMessage();
        }
        return "GCS bucket " + bucket + ": " + reason;
    }
}
