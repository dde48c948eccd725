/**
 * This package decides who a caller is and whether it has permission for a request. It is asked before the request is
 * served, and again when a write is applied.
 */
@NullMarked
package dev.quoin.server.access.policy;

import org.jspecify.annotations.NullMarked;
