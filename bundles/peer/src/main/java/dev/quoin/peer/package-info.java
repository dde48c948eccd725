/** The transport between members, compatible with etcd's rafthttp. */
@NullMarked
package dev.quoin.peer;

import org.jspecify.annotations.NullMarked;
