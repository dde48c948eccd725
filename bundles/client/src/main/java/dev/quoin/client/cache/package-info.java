/** A local copy of a key range, and what is built on it. Unless a class says otherwise, its state belongs to the event loop. */
@NullMarked
package dev.quoin.client.cache;

import org.jspecify.annotations.NullMarked;
