/** Addresses and proxy variables as Go reads them. */
@NullMarked
package dev.quoin.gocompat.net;

import org.jspecify.annotations.NullMarked;
