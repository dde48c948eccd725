package dev.quoin.api.mvcc;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import org.osgi.annotation.versioning.ProviderType;

/** The key index as of one revision, in a form from which it is rebuilt without a record being read. */
@ProviderType
public interface IndexImage {

    /**
     * Writes the image while the store keeps serving. A compaction meanwhile makes it unusable, which its reader
     * detects. Call it once, on any thread that may block, while the pinned store is open.
     */
    void writeTo(WritableByteChannel target) throws IOException;
}
