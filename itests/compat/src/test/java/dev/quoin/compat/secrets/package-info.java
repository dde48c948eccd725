/** What an encrypted member and the tools write to files. */
@NullMarked
package dev.quoin.compat.secrets;

import org.jspecify.annotations.NullMarked;
