package dev.quoin.operator.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.api.client.googleapis.json.GoogleJsonResponseException;
import com.google.api.client.http.HttpBackOffIOExceptionHandler;
import com.google.api.client.http.HttpBackOffUnsuccessfulResponseHandler;
import com.google.api.client.http.HttpRequest;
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
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import dev.quoin.operator.runtime.SecretData;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A bucket of Google Cloud Storage, through its JSON API. */
final class GcsStore implements BackupStore {
    private static final int READ_MILLIS_MAX = 60_000;
    private static final int RETRIES_MAX = 3;

    /** Request Timeout and Too Many Requests. */
    private static final Set<Integer> TRY_AGAIN = Set.of(408, 429);

    private final Storage storage;
    private final String bucket;

    private GcsStore(Location location, GoogleCredentials credentials) {
        HttpCredentialsAdapter adapter =
                new HttpCredentialsAdapter(credentials.createScoped(StorageScopes.DEVSTORAGE_READ_WRITE));
        Storage.Builder builder = new Storage.Builder(
                        new NetHttpTransport(), GsonFactory.getDefaultInstance(), request -> prepare(request, adapter))
                .setApplicationName("etcd-operator");
        if (!location.endpoint().isEmpty()) {
            builder.setRootUrl(location.endpoint() + "/");
        }
        this.storage = builder.build();
        this.bucket = location.bucket();
    }

    /** Of key files only a service account's is accepted: other types name files to read and commands to run. */
    static GcsStore open(Location location, SecretData secret) throws IOException {
        String token = secret.optional("access-token");
        if (!token.isEmpty()) {
            if (!token.matches("\\p{Graph}+")) {
                throw secret.problem("has an access-token that is not a single word");
            }
            return new GcsStore(
                    location,
                    GoogleCredentials.create(
                            AccessToken.newBuilder().setTokenValue(token).build()));
        }
        byte[] file = secret.optional("credentials.json").getBytes(UTF_8);
        try {
            return new GcsStore(location, ServiceAccountCredentials.fromStream(new ByteArrayInputStream(file)));
        } catch (IOException | RuntimeException e) {
            throw secret.problem("needs a key access-token, or a key credentials.json with a service account's key");
        }
    }

    /** With application default credentials, such as a workload identity. */
    static GcsStore ambient(Location location) throws IOException {
        return new GcsStore(location, GoogleCredentials.getApplicationDefault());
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
    public void put(String key, InputStream content, long size) throws IOException {
        // Without a length the uploader buffers each chunk, and so can repeat it.
        Storage.Objects.Insert insert = storage.objects()
                .insert(
                        bucket,
                        new StorageObject().setName(key),
                        new InputStreamContent("application/octet-stream", content));
        insert.getMediaHttpUploader().setChunkSize(PART_BYTES);
        try {
            insert.setDisableGZipContent(true).execute();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        try {
            return storage.objects().get(bucket, key).executeMediaAsInputStream();
        } catch (IOException e) {
            throw notFound(e) ? new FileNotFoundException(bucket + "/" + key + " does not exist") : failure(e);
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        List<String> keys = new ArrayList<>();
        Storage.Objects.List request = storage.objects().list(bucket).setPrefix(prefix);
        try {
            do {
                Objects page = request.execute();
                for (StorageObject object : page.getItems() == null ? List.<StorageObject>of() : page.getItems()) {
                    BackupStore.collect(keys, object.getName());
                }
                request.setPageToken(page.getNextPageToken());
            } while (request.getPageToken() != null && !request.getPageToken().isEmpty());
        } catch (IOException e) {
            throw failure(e);
        }
        return keys;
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
        return e instanceof HttpResponseException refusal
                && refusal.getStatusCode() == HttpURLConnection.HTTP_NOT_FOUND;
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
