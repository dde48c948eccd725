/** The core services that a member is built from, and the bundles that provide them. */
@Export
@NullMarked
package dev.quoin.api.providers;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
