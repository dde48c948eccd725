/** The services that connect the bundle {@code deploy} with the bundles {@code operations} and {@code server}. */
@Export
@Version("1.1.0")
@NullMarked
package dev.quoin.api.deploy;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
