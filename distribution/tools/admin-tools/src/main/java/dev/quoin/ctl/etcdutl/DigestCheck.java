package dev.quoin.ctl.etcdutl;

import dev.quoin.ctl.offline.ImageFile;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Verifies a snapshot's SHA-256 on another thread, while the snapshot is being copied. */
final class DigestCheck {
    /** The check that always passes. */
    static final DigestCheck SKIPPED = new DigestCheck(CompletableFuture.completedFuture(true));

    private static final String MISSING = "snapshot missing hash but --skip-hash-check=false";

    private final Future<Boolean> verified;

    private DigestCheck(Future<Boolean> verified) {
        this.verified = verified;
    }

    /** Starts the check. A file without a digest is refused at once. */
    static DigestCheck start(OfflineMember reader, Path file) throws IOException {
        if (!ImageFile.hasDigest(reader.disk(), file)) {
            throw new IOException(MISSING);
        }
        FutureTask<Boolean> task = new FutureTask<>(() -> reader.images().verifyDigest(file));
        new Thread(task, "snapshot-digest").start();
        return new DigestCheck(task);
    }

    /** Waits for the end of the check, and throws unless the digest matches. */
    void await() throws IOException {
        try {
            if (!verified.get()) {
                throw new IOException(MISSING);
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while verifying the snapshot", e);
        }
    }
}
