/**
 * A member's access to the file system and the clock.
 *
 * <p>The {@code env} bundle provides these services on a real machine, and the simulation provides virtual ones.
 * Bundles access write-ahead log and snapshot files only through {@link dev.quoin.api.env.Disk}, so that a test can
 * lose, tear or fail any write. This example replaces a file atomically and durably:
 *
 * <pre>{@code
 * Path temporary = directory.resolve("state.tmp");
 * disk.delete(temporary);
 * try (DiskFile file = disk.create(temporary)) {
 *     file.write(ByteBuffer.wrap(bytes), 0);
 *     file.sync();
 * }
 * disk.rename(temporary, directory.resolve("state"));
 * disk.syncDirectory(directory);
 * }</pre>
 */
@Version("1.1.1")
@NullMarked
package dev.quoin.api.env;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
