/** The services that connect the bundle {@code deploy} with the bundles {@code operations} and {@code server}. */
@Export
@NullMarked
package dev.quoin.api.deploy;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
