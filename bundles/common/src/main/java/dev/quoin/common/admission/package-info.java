/**
 * Decides which membership change makes room for a member without data. {@code --join} carries the steps out through etcd's client API.
 * {@code --members} has rules of its own in the server, and shares the measurement of silence.
 */
@NullMarked
package dev.quoin.common.admission;

import org.jspecify.annotations.NullMarked;
