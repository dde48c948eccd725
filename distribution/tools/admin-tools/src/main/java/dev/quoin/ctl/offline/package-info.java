/** Access to a data directory from outside the framework. No other package of {@code ctl} names a provider. */
@NullMarked
package dev.quoin.ctl.offline;

import org.jspecify.annotations.NullMarked;
