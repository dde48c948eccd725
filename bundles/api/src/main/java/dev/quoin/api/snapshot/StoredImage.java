package dev.quoin.api.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A bbolt file that is open for reading. Its content is validated as it is read, so any read may throw
 * {@link DamagedImageException}. Several threads may read concurrently.
 */
@ConsumerType
public interface StoredImage extends BackendSnapshot {

    /** Returns the sorted names of the top-level buckets that etcd does not define. Their content is ignored. */
    List<String> unknownBuckets();
}
