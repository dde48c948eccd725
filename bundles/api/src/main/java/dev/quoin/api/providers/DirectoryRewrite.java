package dev.quoin.api.providers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The service that writes a serving member's files anew through its present providers. The caller copies the store. Any thread. */
@ProviderType
public interface DirectoryRewrite {

    /** The steps that follow the copy of the store, in their order. */
    enum Step {
        SEGMENT,
        CHECKPOINT,
        SMALL_FILES,
        /** The old files are deleted, once their readers have ended or have had their time. */
        OLD_FILES
    }

    /** Follows a rewrite, on the thread of {@link Rest#run}. */
    interface Listener {

        /**
         * Is called a few times a second, and returns false to cancel the rewrite.
         *
         * @param bytes how much of the checkpoint is written; otherwise 0
         */
        boolean reached(Step step, long bytes, long bytesTotal);
    }

    /** What is left to do when the store has been copied. */
    interface Rest {

        /**
         * Blocks until the old files are gone. A crash or a failure at any point leaves a directory that has all data.
         *
         * @return the files and directories that were set aside or are unknown, and are neither rewritten nor deleted
         * @throws java.util.concurrent.CancellationException if the listener has canceled it
         * @throws IOException also if the member has restarted since {@link #begin}, because its providers may then be others
         */
        List<Path> run(Listener listener) throws IOException;
    }

    /** Begins a rewrite, and throws unless the member serves. */
    Rest begin() throws IOException;
}
