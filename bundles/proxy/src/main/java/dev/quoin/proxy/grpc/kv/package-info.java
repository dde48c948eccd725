/** The layers of the proxy's key-value service: the cache, leasing and ordering. */
@NullMarked
package dev.quoin.proxy.grpc.kv;

import org.jspecify.annotations.NullMarked;
