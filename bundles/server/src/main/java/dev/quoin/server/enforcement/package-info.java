/** Checks each client request against the auth state and the request filters before it is served. Also the Auth service. */
@NullMarked
package dev.quoin.server.enforcement;

import org.jspecify.annotations.NullMarked;
