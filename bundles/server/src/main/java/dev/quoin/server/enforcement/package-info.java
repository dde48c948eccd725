/**
 * The request interfaces as edges get them: each method states what it needs and passes the {@code AuthorizationFilter} before the request
 * is served. Also the Auth service.
 */
@NullMarked
package dev.quoin.server.enforcement;

import org.jspecify.annotations.NullMarked;
