package dev.quoin.settings;

import dev.quoin.common.datadir.TlsOnlyMarker;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the listeners of a container tell a new member from one that ran without {@code peer-ca-key-file}. They cannot see
 * that by themselves, because their {@code data-dir} may be another, and the member makes its data before they start.
 */
final class PeerCaDirectory {
    /** The property of the listeners' effective configuration that names the member's data directory. */
    static final String KEY = "quoin.member-data-dir";

    private static final Logger LOG = LoggerFactory.getLogger(PeerCaDirectory.class);

    private PeerCaDirectory() {}

    /** Completes the listeners' configuration, and marks a new member. Call it before the member gets its configuration. */
    static void prepare(Map<String, Object> endpoint, @Nullable Map<String, Object> member) {
        if (member == null || text(endpoint, "peer-ca-key-file", "").isEmpty()) {
            return;
        }
        String directory = text(member, "data-dir", text(member, "name", "default") + ".etcd");
        try {
            TlsOnlyMarker marker = new TlsOnlyMarker(Path.of(directory));
            endpoint.put(KEY, directory);
            if (marker.memberIsNew() && !marker.exists()) {
                marker.write();
            }
        } catch (IOException | InvalidPathException e) {
            LOG.debug("cannot write to the data directory, which the member reports", e);
        }
    }

    private static String text(Map<String, Object> values, String key, String otherwise) {
        return values.get(key) instanceof String text && !text.isBlank() ? text.strip() : otherwise;
    }
}
