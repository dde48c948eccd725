/**
 * This package checks each client request against the auth state and the request filters before a service receives it.
 */
@NullMarked
package dev.quoin.server.access;

import org.jspecify.annotations.NullMarked;
