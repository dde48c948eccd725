/** The CRC-32C that is stored with every value, and the readers that verify it. */
@NullMarked
package dev.quoin.backend.checksum;

import org.jspecify.annotations.NullMarked;
