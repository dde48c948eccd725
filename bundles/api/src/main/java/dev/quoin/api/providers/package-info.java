/** The core services that a member is built from, and the bundles that provide them. */
@Export
@Version("1.0.0")
@NullMarked
package dev.quoin.api.providers;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
