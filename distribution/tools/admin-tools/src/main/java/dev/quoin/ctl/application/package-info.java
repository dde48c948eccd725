/** {@code quoin config} and {@code quoin singleton}: read the keys of the bundles {@code config} and {@code singleton}. */
@NullMarked
package dev.quoin.ctl.application;

import org.jspecify.annotations.NullMarked;
