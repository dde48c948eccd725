/** Names what a member stores, for the member itself and for the tools and kits that open its data directory. */
@NullMarked
package dev.quoin.common.datadir;

import org.jspecify.annotations.NullMarked;
