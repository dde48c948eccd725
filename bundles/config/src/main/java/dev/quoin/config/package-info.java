/** Config Admin configurations that are kept in the cluster. */
@NullMarked
package dev.quoin.config;

import org.jspecify.annotations.NullMarked;
