package dev.quoin.archiver.follow;

import com.google.protobuf.ByteString;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.TemporaryDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A file that waits to be stored, on the heap or in a file of the {@link TemporaryDisk}. One thread at a time. */
final class Upload implements Spool.Task {
    private final ArchiveFile file;
    private final ByteString onHeap;
    private final long bytes;
    private final @Nullable Path local;

    /** The key with which the content is encrypted on its way to the store. */
    private final @Nullable PublicKey key;

    private boolean attempted;

    /** Writes the unencrypted content of a file. It may close the stream. */
    @FunctionalInterface
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private Upload(ArchiveFile file, ByteString onHeap, @Nullable Path local, @Nullable PublicKey key)
            throws IOException {
        this.file = file;
        this.onHeap = onHeap;
        this.local = local;
        this.key = key;
        bytes = local == null ? onHeap.size() : Files.size(local);
    }

    static Upload onHeap(ArchiveFile file, @Nullable PublicKey key, ByteString content) throws IOException {
        return new Upload(file, content, null, key);
    }

    /** Writes the content to a new local file. */
    static Upload onDisk(ArchiveFile file, @Nullable PublicKey key, Content content, Path local) throws IOException {
        try (OutputStream out = TemporaryDisk.newOutputStream(local)) {
            content.writeTo(out);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(local);
            throw e;
        }
        return of(file, key, local);
    }

    /** Takes over a file of the {@link TemporaryDisk}. */
    static Upload of(ArchiveFile file, @Nullable PublicKey key, Path local) throws IOException {
        return new Upload(file, ByteString.EMPTY, local, key);
    }

    ArchiveFile file() {
        return file;
    }

    /** Returns whether something else, such as a cleaner of temporary files, has deleted the local file. */
    boolean lost() {
        return local != null && Files.notExists(local);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void run(ArchiveStore store) throws IOException {
        // An attempt that failed may have stored the file, and a write-once bucket would refuse it from then on.
        if (attempted && store.isBucket() && store.list(file.name()).contains(file.name())) {
            return;
        }
        if (lost()) {
            throw new RefusedException(local + " was deleted before it was stored; start the archiver again");
        }
        attempted = true;
        try (InputStream content = local == null ? onHeap.newInput() : TemporaryDisk.newInputStream(local)) {
            store.put(file.name(), key == null ? content : key.encrypt(file, content));
        }
    }

    @Override
    public void release() {
        if (local != null) {
            // A file that cannot be deleted now is deleted at the next start.
            var unused = local.toFile().delete();
        }
    }
}
