/**
 * Authenticators: services that turn credentials from outside of etcd into the name of an etcd user.
 *
 * <p>Provided by any bundle, such as {@code oidc}; consumed by {@code server}.
 *
 * <p>Register an {@link dev.quoin.api.authenticator.Authenticator} as an OSGi service. In this example,
 * {@code directory.userOf} stands for your own lookup, which returns an {@code Optional<String>}:
 *
 * <pre>{@code
 * class DirectoryAuthenticator implements Authenticator {
 *     public Optional<Authentication> checkToken(String token) throws IOException {
 *         return directory.userOf(token).map(user -> new Authentication(user, Instant.now().plusSeconds(300)));
 *     }
 * }
 *
 * bundleContext.registerService(Authenticator.class, new DirectoryAuthenticator(), null);
 * }</pre>
 */
@Version("1.1.0")
@NullMarked
package dev.quoin.api.authenticator;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
