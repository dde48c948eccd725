/**
 * This package checks each client request against the auth state and the request filters before a service receives it.
 *
 * <p>The {@code Dispatcher} states what each request needs, and passes it through the {@code AuthorizationFilter},
 * which asks the one {@code Authorizer}. A read is checked again before its response leaves, and a write when it is
 * applied ({@code AuthApplier}). While request filters are registered, a permitted request passes the
 * {@code FilterChain} and is served from the last filter's thread.
 */
@NullMarked
package dev.quoin.server.access;

import org.jspecify.annotations.NullMarked;
