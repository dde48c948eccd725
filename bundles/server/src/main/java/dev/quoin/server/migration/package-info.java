/** This package reads what earlier releases have left in a data directory, for the member and for {@code etcdutl}. */
@NullMarked
package dev.quoin.server.migration;

import org.jspecify.annotations.NullMarked;
