/**
 * This package builds the responses that list keys, in bounded memory.
 *
 * <p>A {@link dev.quoin.server.read.LazyResponse} says what to read, at pinned revisions. A
 * {@link dev.quoin.server.read.Delivery} reads it on the reader pool. While the client's reply grants memory, what is read is
 * kept and becomes an ordinary message. Beyond that the first pass only measures, and a second one encodes a piece each time
 * the connection asks for one.
 *
 * <p>Applying a write builds no large response. It pins the ranges to be read ({@code LazyResponse}), and only the
 * member whose client waits reads them, on the readers ({@code Delivery}).
 */
@NullMarked
package dev.quoin.server.read;

import org.jspecify.annotations.NullMarked;
