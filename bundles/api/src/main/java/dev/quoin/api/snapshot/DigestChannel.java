package dev.quoin.api.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A channel that forwards a bbolt file and appends its SHA-256 digest, as {@code snapshot save} does and
 * {@link DatabaseImages#verifyDigest} expects. Call {@link #finish()} after the last write, because closing does not
 * append the digest. It is not thread-safe.
 */
public final class DigestChannel implements WritableByteChannel {

    private final WritableByteChannel target;
    private final MessageDigest digest;

    /** Wraps a channel, which is closed when this channel is closed. */
    public DigestChannel(WritableByteChannel target) {
        this.target = target;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Writes all remaining bytes. */
    @Override
    public int write(ByteBuffer bytes) throws IOException {
        int count = bytes.remaining();
        digest.update(bytes.duplicate());
        writeFully(bytes);
        return count;
    }

    /** Appends the SHA-256 of what was written. The target stays open. */
    public void finish() throws IOException {
        writeFully(ByteBuffer.wrap(digest.digest()));
    }

    private void writeFully(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            target.write(bytes);
        }
    }

    @Override
    public boolean isOpen() {
        return target.isOpen();
    }

    @Override
    public void close() throws IOException {
        target.close();
    }
}
