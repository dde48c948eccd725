/**
 * The services with which the bundles {@code deploy} and {@code operations} try new code, and take it back when it fails.
 *
 * <p>Provided by {@code server}, {@code endpoint}, {@code backend} and {@code operations}. Plugins do not need this package.
 */
@Export
@Version("1.1.0")
@NullMarked
package dev.quoin.api.trial;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
