/** The services that connect the bundle {@code deploy} with the bundles {@code operations} and {@code server}. */
@NullMarked
package dev.quoin.api.deploy;

import org.jspecify.annotations.NullMarked;
