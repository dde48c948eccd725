/** Routes gRPC calls to the bundles that serve them, while the member and those bundles start and stop. */
@NullMarked
package dev.quoin.calls;

import org.jspecify.annotations.NullMarked;
