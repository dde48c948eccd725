/** What a member runs, as it is compared with the other members of its cluster. Any bundle may add to it. */
@NullMarked
package dev.quoin.api.status;

import org.jspecify.annotations.NullMarked;
