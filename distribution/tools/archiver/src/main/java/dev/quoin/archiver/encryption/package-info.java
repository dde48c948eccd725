/** The encryption of bases and segments, with Tink. */
@NullMarked
package dev.quoin.archiver.encryption;

import org.jspecify.annotations.NullMarked;
