/** The member's files and its OSGi framework. */
@NullMarked
package dev.quoin.deploy.local;

import org.jspecify.annotations.NullMarked;
