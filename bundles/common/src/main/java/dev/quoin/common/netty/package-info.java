/** Closes a set of Netty connections together. */
@NullMarked
package dev.quoin.common.netty;

import org.jspecify.annotations.NullMarked;
