/**
 * Raft as a pure function from messages and ticks to {@link dev.quoin.api.raft.Ready}.
 *
 * <p>{@code RaftCore} implements the API and is not thread-safe. {@code Node} holds the state and its transitions, and
 * each kind of input has a class of its own. The "owner" is the caller that drives a {@code Raft} and does its I/O.
 * Nothing here reads a clock, draws its own random numbers, blocks or does I/O.
 */
@NullMarked
package dev.quoin.raft;

import org.jspecify.annotations.NullMarked;
