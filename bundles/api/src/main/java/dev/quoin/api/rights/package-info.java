/**
 * How the member ends a client's watchers when the client loses the right to them.
 *
 * <p>Implemented by the bundles that serve clients, and called by {@code server}. Plugins do not need this package.
 */
@Export
@Version("1.0.0")
@NullMarked
package dev.quoin.api.rights;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
