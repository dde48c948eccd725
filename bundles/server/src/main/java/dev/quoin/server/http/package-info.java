/**
 * This package serves the HTTP pages that belong to no service: the version, the health probes, the debug variables,
 * and the pages on which other Quoin members ask about this one.
 */
@NullMarked
package dev.quoin.server.http;

import org.jspecify.annotations.NullMarked;
