package dev.quoin.api.storage;

import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service with which a provider's bundle looks at a data directory. Its methods may block on disk I/O, change no file, and may be
 * called by several threads at once.
 */
@ConsumerType
@FunctionalInterface
public interface DirectoryInspector {

    /**
     * A Boolean property of a provider's component that requires a configuration. If it is true, the provider is off until it is
     * configured, and no member waits for it until then. Its bundle should register an inspector that works without the configuration,
     * and refuses the files that the provider has written. Otherwise a member that has used the provider waits for it.
     */
    String OPTIONAL = "quoin.optional";

    /**
     * Is called at each start of the member and by each offline tool, before they read or write a file. A new member's directory is empty.
     *
     * @throws RefusedException if the directory must not be used
     */
    void check(DirectoryContents contents) throws IOException;

    /** Returns sentences for the member's status, such as which keys the files need. Other members can read them. */
    default List<String> status(DirectoryContents contents) throws IOException {
        return List.of();
    }

    /**
     * Returns whether the member must rewrite its directory without waiting for {@code quoin rewrite}, because some files lack a
     * protection that was asked for. A serving member asks every few seconds, and names only its store, WAL segments, snapshots and
     * checkpoints. After a rewrite, the provider can no longer be removed by a rollback. An exception begins no rewrite, and is a problem in
     * the member's status.
     */
    default boolean needsRewrite(DirectoryContents contents) throws IOException {
        return false;
    }
}
