/** Decides who a caller is and whether it may do what it asks, before a request is served and again when it is applied. */
@NullMarked
package dev.quoin.server.policy;

import org.jspecify.annotations.NullMarked;
