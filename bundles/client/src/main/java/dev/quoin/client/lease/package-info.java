/** Grants, renews and revokes leases. */
@NullMarked
package dev.quoin.client.lease;

import org.jspecify.annotations.NullMarked;
