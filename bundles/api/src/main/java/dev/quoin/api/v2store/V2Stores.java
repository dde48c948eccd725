package dev.quoin.api.v2store;

import dev.quoin.api.env.StoredBytes;
import java.io.IOException;
import org.osgi.annotation.versioning.ProviderType;

/** Makes v2 trees. */
@ProviderType
public interface V2Stores {

    /** A new tree with etcd's root directories ({@code /0} for the cluster, {@code /1} for users' keys). */
    V2Store create();

    /** The tree that a {@code .snap} file holds as JSON. */
    V2Store recover(byte[] json) throws IOException;

    /** As {@link #recover(byte[])}, reading the JSON as a stream. */
    default V2Store recover(StoredBytes json) throws IOException {
        return recover(json.toByteArray());
    }

    /** A tree with the present content of another. Later changes of one do not show in the other. */
    default V2Store copy(V2Store tree) throws IOException {
        return recover(tree.save());
    }
}
