/** The marker and the store directories on disk, and the engine that is open in one of them. */
@NullMarked
package dev.quoin.backend.directory;

import org.jspecify.annotations.NullMarked;
