package dev.quoin.api.providers;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/** The service through which the member has Quoin's own WAL begin a new segment, whatever wrappers are above that. Any thread. */
@ProviderType
public interface LogSegments {

    /**
     * Makes the next sync of the open log in a directory begin a new segment, in a new file. The result is then completed with the index
     * in that segment's name. Cancel it to withdraw the request.
     */
    CompletableFuture<Long> cutAtNextSync(Path directory);
}
