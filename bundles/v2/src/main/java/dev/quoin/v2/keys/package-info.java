/** {@code /v2/keys}: parsing, responses and waiting clients. */
@NullMarked
package dev.quoin.v2.keys;

import org.jspecify.annotations.NullMarked;
