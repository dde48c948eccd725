/** This package applies committed entries. An entry's effect depends only on the entry and on the state before it. */
@NullMarked
package dev.quoin.server.apply;

import org.jspecify.annotations.NullMarked;
