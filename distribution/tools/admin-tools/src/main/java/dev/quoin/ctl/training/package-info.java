/**
 * The training run of {@code bin/share-classes}: a temporary cluster on loopback, one of whose JVMs caches the classes that it
 * loaded.
 */
@NullMarked
package dev.quoin.ctl.training;

import org.jspecify.annotations.NullMarked;
