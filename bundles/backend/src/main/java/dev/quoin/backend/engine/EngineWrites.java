package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.env.Disk;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls in which an engine writes files, and reports a failure on a full disk as {@link NoSpaceException}. Each engine has
 * its own words for a full disk, so the free space is measured. Any thread.
 *
 * @param disk null for an engine without files
 */
record EngineWrites(EngineCalls calls, @Nullable Disk disk, Path directory) {

    /** A disk with less counts as full. An engine removes what a failed write has left, so some space is free again. */
    private static final long FULL_BELOW_BYTES = Examination.DISK_BYTES;

    private static final int CAUSES_MAX = 16;

    <T> T call(SafeCaller.Call<T, Throwable> call) throws BackendException {
        try {
            return calls.call(call);
        } catch (BackendException e) {
            throw explain(e);
        }
    }

    void run(SafeCaller.Task task) throws BackendException {
        try {
            calls.run(task);
        } catch (BackendException e) {
            throw explain(e);
        }
    }

    /** Any other subclass states its reason, such as damage or a lock. */
    private BackendException explain(BackendException failure) {
        boolean unexplained = failure.getClass() == BackendException.class || failure instanceof EngineFaultException;
        return unexplained && (isReportedFull(failure) || freeBytes() < FULL_BELOW_BYTES)
                ? new NoSpaceException(
                        "the disk is too full for the storage engine " + calls.engine() + " (" + failure.getMessage()
                                + "); free some space",
                        failure)
                : failure;
    }

    private static boolean isReportedFull(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(SystemErrors::isDiskFull);
    }

    /** {@link Disk} counts the space that the WAL has reserved as free, but an engine's own writes do not get it. */
    private long freeBytes() {
        try {
            return disk == null
                    ? Long.MAX_VALUE
                    : Math.min(
                            disk.usableBytes(directory),
                            Files.getFileStore(directory).getUsableSpace());
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }
}
