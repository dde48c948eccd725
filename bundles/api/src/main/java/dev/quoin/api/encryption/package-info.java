/**
 * The keys of encryption at rest.
 *
 * <p>The {@code encryption} bundle reads them from a file, or takes them from a plugin's {@link
 * dev.quoin.api.encryption.EncryptionKeys}.
 */
@Version("1.0.0")
@NullMarked
package dev.quoin.api.encryption;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
