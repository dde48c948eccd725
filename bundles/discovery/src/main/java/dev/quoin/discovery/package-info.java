/** Finds a new cluster's members through a v2 or v3 discovery service, or in DNS. */
@NullMarked
package dev.quoin.discovery;

import org.jspecify.annotations.NullMarked;
