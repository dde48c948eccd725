/** Checksums of sets of key-values, which are updated incrementally with each change. */
@NullMarked
package dev.quoin.mvcc.checksum;

import org.jspecify.annotations.NullMarked;
