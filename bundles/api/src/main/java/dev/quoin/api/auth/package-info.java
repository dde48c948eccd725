/**
 * Users, roles, permissions and tokens as replicated state.
 *
 * <p>Provided by {@code auth}, consumed by {@code server}. Edges use {@code dev.quoin.api.server.AuthRequests}.
 */
@Export
@Version("1.0.1")
@NullMarked
package dev.quoin.api.auth;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
