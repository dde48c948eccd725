/**
 * Decides which membership change makes room for a member without data. {@code --join} carries the steps out through etcd's client API, and
 * {@code --members} through a running member's peer port.
 */
@NullMarked
package dev.quoin.gocompat.admission;

import org.jspecify.annotations.NullMarked;
