/**
 * Authenticators: services that turn credentials from outside of etcd into the name of an etcd user.
 *
 * <p>Provided by any bundle, such as {@code oidc}; consumed by {@code server}.
 */
@Export
@Version("1.0.0")
@NullMarked
package dev.quoin.api.authenticator;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
