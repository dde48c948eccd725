/**
 * The services with which the bundles {@code deploy} and {@code operations} try new code, and take it back when it fails.
 *
 * <p>Provided by {@code server}, {@code endpoint}, {@code backend} and {@code operations}. Plugins do not need this package.
 */
@NullMarked
package dev.quoin.api.trial;

import org.jspecify.annotations.NullMarked;
