/** Reads a bundle's manifest. It needs no OSGi classes, so the commands use it too. */
@NullMarked
package dev.quoin.common.manifest;

import org.jspecify.annotations.NullMarked;
