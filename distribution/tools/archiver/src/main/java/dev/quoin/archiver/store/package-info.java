/** The files of an archive. */
@NullMarked
package dev.quoin.archiver.store;

import org.jspecify.annotations.NullMarked;
