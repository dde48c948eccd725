/** The core services that a member is built from, and the bundles that provide them. */
@NullMarked
package dev.quoin.api.providers;

import org.jspecify.annotations.NullMarked;
