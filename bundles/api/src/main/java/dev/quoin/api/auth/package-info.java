/**
 * Users, roles, permissions and tokens, as part of the replicated state.
 *
 * <p>The {@code auth} bundle provides these services to the {@code server} bundle. Bundles that serve clients use
 * {@link dev.quoin.api.server.AuthRequests} instead.
 */
@Version("1.1.1")
@NullMarked
package dev.quoin.api.auth;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
