/** Components that are active in one framework of a cluster. */
@NullMarked
package dev.quoin.singleton;

import org.jspecify.annotations.NullMarked;
