package dev.quoin.archiver.store;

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

    private Checksums() {}

    /** A segment in the clear has gzip's CRC-32. A base, and every encrypted file, ends with the SHA-256 of the bytes before it. */
    public static boolean intact(ArchiveStore store, ArchiveFile file) throws IOException {
        try (InputStream content = store.get(file.name())) {
            boolean gzip = file.kind() == ArchiveFile.Kind.LOG && file.key().isEmpty();
            return gzip ? inflates(content) : endsWithItsDigest(content);
        }
    }

    private static boolean inflates(InputStream content) throws IOException {
        try (InputStream gzip = new GZIPInputStream(content, BUFFER_BYTES)) {
            gzip.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (ZipException | EOFException e) {
            return false;
        }
    }

    private static boolean endsWithItsDigest(InputStream content) throws IOException {
        Hasher hasher = Hashing.sha256().newHasher();
        byte[] buffer = new byte[DIGEST_BYTES + BUFFER_BYTES];
        if (content.readNBytes(buffer, 0, DIGEST_BYTES) < DIGEST_BYTES) {
            return false;
        }
        for (int read; (read = content.read(buffer, DIGEST_BYTES, BUFFER_BYTES)) >= 0; ) {
            hasher.putBytes(buffer, 0, read);
            System.arraycopy(buffer, read, buffer, 0, DIGEST_BYTES);
        }
        return Arrays.equals(hasher.hash().asBytes(), Arrays.copyOf(buffer, DIGEST_BYTES));
    }
}
