/**
 * What a provider needs if it stores a member's data in a format of its own, for example to encrypt it.
 *
 * <p>Such a provider wraps two core services: {@link dev.quoin.api.env.Disk} for the member's own files, and {@link
 * dev.quoin.api.storage.Stores} for those of the storage engine. With a {@link dev.quoin.api.storage.DirectoryInspector} it
 * refuses a directory that it cannot read. The offline tools use these services as the member does.
 */
@Version("1.0.0")
@NullMarked
package dev.quoin.api.storage;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
