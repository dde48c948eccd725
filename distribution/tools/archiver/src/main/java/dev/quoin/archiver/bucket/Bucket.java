package dev.quoin.archiver.bucket;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A bucket or container of an object store. Every failure of the vendor's SDK is an {@link IOException}, and downloads resume.
 *
 * <p>When the response to a write is lost, the write is repeated, and a condition or a write-once bucket then refuses it. So a
 * refused write counts as done if the object has exactly the content that was to be written.
 */
public final class Bucket implements ArchiveStore {

    /** Bytes that one request carries, and that an upload holds in memory. */
    public static final int PART_BYTES = 8 << 20;

    private static final int PAGES_MAX = 100_000;

    private final ObjectApi api;
    private final Duration retryDelay;

    Bucket(ObjectApi api, BucketConnection connection) {
        this.api = api;
        this.retryDelay = connection.retryDelay();
    }

    @Override
    public boolean isBucket() {
        return true;
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        UploadContent upload = new UploadContent(content);
        try {
            api.put(key, upload);
        } catch (IOException | RuntimeException e) {
            if (!isRefusal(e)
                    || compare(key, upload, e).filter(Existing::sameContent).isEmpty()) {
                throw failure(e);
            }
        }
    }

    @Override
    public void create(String key, InputStream content) throws IOException {
        try {
            api.create(key, content);
        } catch (IOException | RuntimeException e) {
            throw e instanceof ConflictException conflict ? conflict : failure(e);
        }
    }

    @Override
    public String replace(String key, byte[] content, String version) throws IOException {
        try {
            return api.replace(key, content, version);
        } catch (IOException | RuntimeException e) {
            Existing existing = isRefusal(e)
                    ? compare(key, new UploadContent(new ByteArrayInputStream(content)), e)
                            .orElse(null)
                    : null;
            if (existing != null && existing.sameContent()) {
                return existing.version();
            }
            // A write-once bucket may refuse the overwrite before it looks at the condition.
            throw e instanceof ConflictException || (existing != null && version.isEmpty())
                    ? new ConflictException(key)
                    : failure(e);
        }
    }

    private boolean isRefusal(Exception e) {
        return e instanceof ConflictException || api.status(e) / 100 == 4;
    }

    private record Existing(String version, boolean sameContent) {}

    /** Compares the object with the content of a refused write. Returns empty if there is no such object. */
    private Optional<Existing> compare(String key, UploadContent upload, Exception refusal) throws IOException {
        try {
            ObjectApi.Download stored = api.get(key, null, 0);
            try (InputStream content = new ResumingDownload(api, key, null, stored, retryDelay)) {
                return Optional.of(new Existing(stored.version(), upload.matches(content, stored.length())));
            }
        } catch (FileNotFoundException e) {
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            // Without the comparison it is not known whether a conflict is one with another writer.
            throw failure(refusal instanceof ConflictException ? e : refusal);
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        return getVersioned(key).content();
    }

    @Override
    public boolean isDenial(IOException failure) {
        return failure.getCause() instanceof Exception cause && api.status(cause) == HTTP_FORBIDDEN;
    }

    @Override
    public Versioned getVersioned(String key) throws IOException {
        return download(key, null);
    }

    Versioned download(String key, @Nullable String versionId) throws IOException {
        try {
            ObjectApi.Download download = api.get(key, versionId, 0);
            return new Versioned(new ResumingDownload(api, key, versionId, download, retryDelay), download.version());
        } catch (FileNotFoundException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw failure(e);
        }
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        readPages(prefix, api::list, key -> {
            if (!key.isEmpty() && key.startsWith(prefix)) {
                each.accept(key);
            }
        });
    }

    @Override
    public ArchiveStore asOf(String prefix, Instant time) throws IOException {
        BucketAsOf view = new BucketAsOf(this, time, Runtime.getRuntime().maxMemory());
        readPages(prefix, api::versions, view::add);
        return view;
    }

    private interface Listing<T> {
        ObjectApi.Page<T> page(String prefix, @Nullable String token) throws IOException;
    }

    private interface ItemConsumer<T> {
        void accept(T item) throws IOException;
    }

    private <T> void readPages(String prefix, Listing<T> listing, ItemConsumer<T> each) throws IOException {
        String token = null;
        for (int pages = 0; pages < PAGES_MAX; pages++) {
            ObjectApi.Page<T> page;
            try {
                page = listing.page(prefix, token);
            } catch (IOException | RuntimeException e) {
                throw failure(e);
            }
            if (page.next().equals(token)) {
                break;
            }
            for (T item : page.items()) {
                each.accept(item);
            }
            token = page.next();
            if (token.isEmpty()) {
                return;
            }
        }
        throw failure(new IOException("the listing of " + prefix + " does not end"));
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            api.delete(key);
        } catch (IOException | RuntimeException e) {
            throw failure(e);
        }
    }

    private IOException failure(Exception e) {
        return new IOException(api.describe(e), e);
    }

    @Override
    public void close() {
        api.close();
    }
}
