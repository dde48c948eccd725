/**
 * How the member ends a client's watchers when the client loses the right to them.
 *
 * <p>Implemented by the bundles that serve clients, and called by {@code server}. Plugins do not need this package.
 */
@NullMarked
package dev.quoin.api.rights;

import org.jspecify.annotations.NullMarked;
