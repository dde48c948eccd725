package dev.quoin.archiver.replay;

import com.google.common.base.Throwables;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.MissingDataException;
import java.io.FileNotFoundException;
import java.io.IOException;

/**
 * Tells a user who finds files of a bucket damaged or missing how to read their earlier versions.
 *
 * @param option the option or field that takes the time
 * @param given whether the user has set it already
 */
public record VersionsHint(String option, boolean given) {

    public String text() {
        return given
                ? option
                        + " must be after the files were stored and before they were damaged, and the bucket must still have those versions"
                : "If files were overwritten or deleted in a versioned bucket, set " + option
                        + " to a time before that";
    }

    /** Returns the failure with the hint, or unchanged if earlier versions cannot help. */
    public IOException addTo(IOException failure) {
        boolean lost = failure instanceof FileNotFoundException
                || failure instanceof BrokenLogException
                || Throwables.getCausalChain(failure).stream()
                        .anyMatch(cause -> cause instanceof MissingDataException
                                || cause instanceof DamagedFileException
                                || cause instanceof DamagedImageException);
        return lost ? new IOException(failure.getMessage() + ". " + text(), failure) : failure;
    }
}
