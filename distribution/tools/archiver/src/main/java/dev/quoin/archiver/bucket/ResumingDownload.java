package dev.quoin.archiver.bucket;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The content of one version of an object. After a failure it requests the rest, and never mixes two versions. */
final class ResumingDownload extends InputStream {

    /** How often in a row a download is resumed without receiving a byte. */
    private static final int RESUMES_MAX = 4;

    private final ObjectApi api;
    private final String key;
    private final @Nullable String versionId;
    private final String version;
    private final @Nullable Long size;
    private final Duration retryDelay;
    private @Nullable InputStream content;
    private long position;

    ResumingDownload(
            ObjectApi api, String key, @Nullable String versionId, ObjectApi.Download first, Duration retryDelay) {
        this.api = api;
        this.key = key;
        this.versionId = versionId;
        this.version = first.version();
        this.size = first.length();
        this.retryDelay = retryDelay;
        this.content = first.content();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        for (int resumes = 0; ; resumes++) {
            try {
                int count = (content == null ? resume() : content).read(target, offset, length);
                if (count < 0 && size != null && position < size) {
                    throw new EOFException(key + " ends after " + position + " of its " + size + " bytes");
                }
                position += Math.max(0, count);
                return count;
            } catch (IOException | RuntimeException e) {
                close();
                // A caller would take an EOFException for a damaged file, so the type is not passed on.
                if (resumes == RESUMES_MAX || version.isEmpty() || e instanceof FileNotFoundException) {
                    throw new IOException(api.describe(e), e);
                }
                pause(retryDelay.toMillis() << resumes);
            }
        }
    }

    private InputStream resume() throws IOException {
        ObjectApi.Download rest = api.get(key, versionId, position);
        content = rest.content();
        if (!rest.version().equals(version)) {
            throw new FileNotFoundException(key + " was replaced during its download");
        }
        rest.content().skipNBytes(position - rest.offset());
        return rest.content();
    }

    private void pause(long millis) throws InterruptedIOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download of " + key + " was interrupted");
        }
    }

    @Override
    public void close() {
        try {
            if (content != null) {
                content.close();
            }
        } catch (IOException | RuntimeException e) {
            // The connection is broken, and nothing more is needed from it.
        }
        content = null;
    }
}
