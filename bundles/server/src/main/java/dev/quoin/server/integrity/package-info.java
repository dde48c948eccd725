/** Corruption checks, the background checksum scan, and fencing of a member whose data is wrong. */
@NullMarked
package dev.quoin.server.integrity;

import org.jspecify.annotations.NullMarked;
