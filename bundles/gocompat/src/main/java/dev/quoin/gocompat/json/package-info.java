/** JSON as Go's {@code encoding/json} writes it. */
@NullMarked
package dev.quoin.gocompat.json;

import org.jspecify.annotations.NullMarked;
