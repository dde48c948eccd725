package dev.quoin.api.v2store;

import dev.quoin.api.env.StoredBytes;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** The service that creates and restores {@link V2Store} instances. */
@ConsumerType
public interface V2Stores {

    /** Returns a new tree with etcd's root directories ({@code /0} for the cluster, {@code /1} for users' keys). */
    V2Store create();

    /**
     * Restores a tree from the JSON in a {@code .snap} file.
     *
     * @throws IOException if the JSON does not describe a tree
     */
    V2Store recover(byte[] json) throws IOException;

    /** Restores a tree like {@link #recover(byte[])}, but allows the provider to read the JSON as a stream. */
    default V2Store recover(StoredBytes json) throws IOException {
        return recover(json.toByteArray());
    }

    /** Returns an independent copy of a tree's current content. */
    default V2Store copy(V2Store tree) throws IOException {
        return recover(tree.save());
    }
}
