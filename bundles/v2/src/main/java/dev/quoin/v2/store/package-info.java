/** Where the v2 API keeps its nodes, and the default implementation on the member's v2 tree. */
@NullMarked
package dev.quoin.v2.store;

import org.jspecify.annotations.NullMarked;
