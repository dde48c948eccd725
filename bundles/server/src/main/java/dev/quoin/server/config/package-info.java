/**
 * This package describes a member's settings, the OSGi services that it is built from, and the layout of its data
 * directory.
 */
@NullMarked
package dev.quoin.server.config;

import org.jspecify.annotations.NullMarked;
