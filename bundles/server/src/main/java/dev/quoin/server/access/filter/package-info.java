/**
 * This package runs the registered request filters, each on its own threads, and holds requests while an expected
 * filter is absent.
 */
@NullMarked
package dev.quoin.server.access.filter;

import org.jspecify.annotations.NullMarked;
