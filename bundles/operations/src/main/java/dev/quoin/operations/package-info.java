/** Stops, starts and updates bundles and switches the storage engine, on request over the admin socket. */
@NullMarked
package dev.quoin.operations;

import org.jspecify.annotations.NullMarked;
