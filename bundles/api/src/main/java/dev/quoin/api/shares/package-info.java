/** The table from which the buffers, batches, caches and queues of all bundles take their sizes. Plugins do not need this package. */
@NullMarked
package dev.quoin.api.shares;

import org.jspecify.annotations.NullMarked;
