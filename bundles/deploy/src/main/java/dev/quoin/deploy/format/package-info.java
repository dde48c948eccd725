/** The signed document and the messages about it. The command {@code quoin deploy} embeds this package. */
@NullMarked
package dev.quoin.deploy.format;

import org.jspecify.annotations.NullMarked;
