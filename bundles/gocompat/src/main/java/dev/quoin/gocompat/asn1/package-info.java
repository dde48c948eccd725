/** Reads and writes ASN.1 in its distinguished encoding. */
@NullMarked
package dev.quoin.gocompat.asn1;

import org.jspecify.annotations.NullMarked;
