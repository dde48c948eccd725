/** Watches on shared streams. Unless a class says otherwise, its state belongs to the client's event loop. */
@NullMarked
package dev.quoin.client.watch;

import org.jspecify.annotations.NullMarked;
