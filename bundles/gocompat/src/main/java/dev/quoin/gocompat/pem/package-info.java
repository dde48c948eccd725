/** Keys, certificates and the system's authorities as Go reads them. */
@NullMarked
package dev.quoin.gocompat.pem;

import org.jspecify.annotations.NullMarked;
