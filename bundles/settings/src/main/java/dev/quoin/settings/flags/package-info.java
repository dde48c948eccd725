/** etcd's flags: their table, spellings and constraints. The launcher uses this package as a plain library. */
@NullMarked
package dev.quoin.settings.flags;

import org.jspecify.annotations.NullMarked;
