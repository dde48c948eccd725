/** Checks configurations as {@code bin/etcd} checks flags, and passes the accepted ones on to the components. */
@NullMarked
package dev.quoin.settings;

import org.jspecify.annotations.NullMarked;
