package dev.quoin.archiver.bucket;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.http.HttpBackOffIOExceptionHandler;
import com.google.api.client.http.HttpBackOffUnsuccessfulResponseHandler;
import com.google.api.client.http.HttpHeaders;
import com.google.api.client.http.HttpRequest;
import com.google.api.client.http.HttpResponse;
import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.InputStreamContent;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.api.client.json.gson.GsonFactory;
import com.google.api.client.util.ExponentialBackOff;
import com.google.api.services.storage.Storage;
import com.google.api.services.storage.StorageScopes;
import com.google.api.services.storage.model.Objects;
import com.google.api.services.storage.model.StorageObject;
import com.google.auth.http.HttpCredentialsAdapter;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.common.base.Strings;
import dev.quoin.archiver.store.ConflictException;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A bucket of Google Cloud Storage, through its JSON API. */
public final class GcsStore implements Bucket {
    private static final int READ_MILLIS_MAX = 60_000;
    private static final int RETRIES_MAX = 3;

    /** Request Timeout and Too Many Requests. */
    private static final Set<Integer> TRY_AGAIN = Set.of(408, 429);

    private final Storage storage;
    private final String bucket;

    /** @param endpoint empty for Google's */
    public GcsStore(String bucket, String endpoint, GoogleCredentials credentials) {
        HttpCredentialsAdapter adapter =
                new HttpCredentialsAdapter(credentials.createScoped(StorageScopes.DEVSTORAGE_READ_WRITE));
        Storage.Builder builder = new Storage.Builder(
                        new NetHttpTransport(), GsonFactory.getDefaultInstance(), request -> prepare(request, adapter))
                .setApplicationName("quoin");
        if (!endpoint.isEmpty()) {
            builder.setRootUrl(endpoint + "/");
        }
        this.storage = builder.build();
        this.bucket = bucket;
    }

    /** With application default credentials, such as a workload identity. */
    public static GcsStore ambient(String bucket, String endpoint) throws IOException {
        return new GcsStore(bucket, endpoint, GoogleCredentials.getApplicationDefault());
    }

    private static void prepare(HttpRequest request, HttpCredentialsAdapter credentials) throws IOException {
        credentials.initialize(request);
        request.setReadTimeout(READ_MILLIS_MAX)
                .setNumberOfRetries(RETRIES_MAX)
                .setIOExceptionHandler(new HttpBackOffIOExceptionHandler(new ExponentialBackOff()))
                .setUnsuccessfulResponseHandler(new HttpBackOffUnsuccessfulResponseHandler(new ExponentialBackOff())
                        .setBackOffRequired(response ->
                                response.getStatusCode() / 100 == 5 || TRY_AGAIN.contains(response.getStatusCode())));
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        try {
            insert(key, content).execute();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public String replace(String key, byte[] content, String version) throws IOException {
        try {
            StorageObject stored = insert(key, new ByteArrayInputStream(content))
                    .setIfGenerationMatch(version.isEmpty() ? 0 : Long.parseLong(version))
                    .execute();
            return stored.getGeneration() == null
                    ? NO_VERSION
                    : stored.getGeneration().toString();
        } catch (IOException e) {
            throw hasStatus(e, HttpURLConnection.HTTP_PRECON_FAILED) ? new ConflictException(key) : failure(e);
        }
    }

    private Storage.Objects.Insert insert(String key, InputStream content) throws IOException {
        // Without a length the uploader buffers each chunk, and so can repeat it.
        Storage.Objects.Insert insert = storage.objects()
                .insert(
                        bucket,
                        new StorageObject().setName(key),
                        new InputStreamContent("application/octet-stream", content));
        insert.getMediaHttpUploader().setChunkSize(PART_BYTES);
        insert.setDisableGZipContent(true);
        return insert;
    }

    @Override
    public Versioned getVersioned(String key) throws IOException {
        try {
            HttpResponse response = storage.objects().get(bucket, key).executeMedia();
            HttpHeaders headers = response.getHeaders();
            return new Versioned(
                    new ResponseBody(
                            response.getContent(),
                            response.getContentEncoding() == null ? headers.getContentLength() : null),
                    Strings.nullToEmpty(headers.getFirstHeaderStringValue("x-goog-generation")));
        } catch (IOException e) {
            throw notFound(e) ? new FileNotFoundException(bucket + "/" + key + " does not exist") : failure(e);
        }
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        Storage.Objects.List request = storage.objects().list(bucket).setPrefix(prefix);
        try {
            do {
                Objects page = request.execute();
                for (StorageObject object : page.getItems() == null ? List.<StorageObject>of() : page.getItems()) {
                    each.accept(object.getName());
                }
                request.setPageToken(page.getNextPageToken());
            } while (request.getPageToken() != null && !request.getPageToken().isEmpty());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            storage.objects().delete(bucket, key).execute();
        } catch (IOException e) {
            if (!notFound(e)) {
                throw failure(e);
            }
        }
    }

    private static boolean notFound(IOException e) {
        return hasStatus(e, HttpURLConnection.HTTP_NOT_FOUND);
    }

    private static boolean hasStatus(IOException e, int status) {
        return e instanceof HttpResponseException refusal && refusal.getStatusCode() == status;
    }

    /** The SDK's message has the request's URL, and that of a resumable upload grants access to it. */
    private IOException failure(IOException e) {
        String reason = e instanceof HttpResponseException refusal ? "HTTP " + refusal.getStatusCode() : e.toString();
        if (e instanceof GoogleJsonResponseException refusal && refusal.getDetails() != null) {
            reason += " " + refusal.getDetails().getMessage();
        }
        return new IOException("GCS bucket " + bucket + ": " + reason, e);
    }
}
