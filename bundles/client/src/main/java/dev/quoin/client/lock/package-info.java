/** Locks and leadership. Unless a class says otherwise, its state belongs to the client's event loop. */
@NullMarked
package dev.quoin.client.lock;

import org.jspecify.annotations.NullMarked;
