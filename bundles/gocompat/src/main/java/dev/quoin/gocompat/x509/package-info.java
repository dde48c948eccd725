/** Verifies certificates and matches their names as Go's {@code crypto/x509} does. */
@NullMarked
package dev.quoin.gocompat.x509;

import org.jspecify.annotations.NullMarked;
