/**
 * Three members in trouble, each of which has clients that put, get, watch, grant leases and ask for {@code /health}.
 *
 * <p>Each test says which members must serve these during its trouble, and how they recover. Afterwards all must serve again, and the
 * clients' history may have no lost write, stale read, refused write that took effect, gap in a watch, or lease that ended early.
 * With {@code -Doracle} the members are etcd's, which shows whether a test asks for more than etcd does.
 */
@NullMarked
package dev.quoin.compat.hardship;

import org.jspecify.annotations.NullMarked;
