/**
 * This package builds the responses that list keys, in bounded memory.
 *
 * <p>A {@link dev.quoin.server.read.LazyResponse} says what to read, at pinned revisions. A
 * {@link dev.quoin.server.read.Delivery} reads it on the reader pool. While the client's reply grants memory, what is read is
 * kept and becomes an ordinary message. Beyond that the first pass only measures, and a second one encodes a piece each time
 * the connection asks for one.
 */
@NullMarked
package dev.quoin.server.read;

import org.jspecify.annotations.NullMarked;
