/** What the OSGi framework is started with: features, bundles, configurations and its cache. */
@NullMarked
package dev.quoin.launcher.framework;

import org.jspecify.annotations.NullMarked;
