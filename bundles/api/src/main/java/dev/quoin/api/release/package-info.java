/** Not exported: its constants are compiled into their users, some of which run without this bundle. */
@NullMarked
package dev.quoin.api.release;

import org.jspecify.annotations.NullMarked;
