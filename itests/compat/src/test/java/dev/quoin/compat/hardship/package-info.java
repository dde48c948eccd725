/** Three members of Quoin and three of etcd in the same trouble: what each serves, and how each recovers. */
@NullMarked
package dev.quoin.compat.hardship;

import org.jspecify.annotations.NullMarked;
