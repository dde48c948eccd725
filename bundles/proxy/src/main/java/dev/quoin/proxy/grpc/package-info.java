/** {@code etcd grpc-proxy}: serves the v3 API from a client, with shared watches and a cache. */
@NullMarked
package dev.quoin.proxy.grpc;

import org.jspecify.annotations.NullMarked;
