package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Checks a stored file for damage, without a private key or a local copy. */
public final class Checksums {

    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 16;

    /** What a checksum shows. */
    public enum Result {
        DAMAGED,
        /** The content is whole, but the checksum would fit under any name. */
        INTACT,
        /** The content is whole, and was written under this name. */
        INTACT_WITH_NAME
    }

    private Checksums() {}

    public static boolean intact(ArchiveStore store, ArchiveFile file) throws IOException {
        return check(store, file) != Result.DAMAGED;
    }

    /**
     * A segment in the clear has gzip's CRC-32. A base in the clear, and an encrypted file of a release before 2.0, ends with the SHA-256
     * of the bytes before it. Any other encrypted file ends with {@link #withName} of that.
     */
    public static Result check(ArchiveStore store, ArchiveFile file) throws IOException {
        try (InputStream content = store.get(file.name())) {
            if (file.kind() == ArchiveFile.Kind.LOG && file.key().isEmpty()) {
                return inflates(content) ? Result.INTACT : Result.DAMAGED;
            }
            return checkDigest(content, file);
        }
    }

    /** Binds the SHA-256 of a file's content to its name in UTF-8. */
    public static byte[] withName(byte[] digest, byte[] name) {
        return Hashing.sha256()
                .newHasher()
                .putBytes(digest)
                .putBytes(name)
                .hash()
                .asBytes();
    }

    private static boolean inflates(InputStream content) throws IOException {
        try (InputStream gzip = new GZIPInputStream(content, BUFFER_BYTES)) {
            gzip.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (ZipException | EOFException e) {
            return false;
        }
    }

    private static Result checkDigest(InputStream content, ArchiveFile file) throws IOException {
        Hasher hasher = Hashing.sha256().newHasher();
        byte[] buffer = new byte[DIGEST_BYTES + BUFFER_BYTES];
        if (content.readNBytes(buffer, 0, DIGEST_BYTES) < DIGEST_BYTES) {
            return Result.DAMAGED;
        }
        for (int read; (read = content.read(buffer, DIGEST_BYTES, BUFFER_BYTES)) >= 0; ) {
            hasher.putBytes(buffer, 0, read);
            System.arraycopy(buffer, read, buffer, 0, DIGEST_BYTES);
        }
        byte[] digest = hasher.hash().asBytes();
        byte[] stored = Arrays.copyOf(buffer, DIGEST_BYTES);
        if (Arrays.equals(stored, withName(digest, file.name().getBytes(UTF_8)))) {
            return Result.INTACT_WITH_NAME;
        }
        return Arrays.equals(stored, digest) ? Result.INTACT : Result.DAMAGED;
    }
}
