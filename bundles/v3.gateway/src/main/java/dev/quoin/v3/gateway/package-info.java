/** etcd's JSON gateway: translates HTTP and WebSocket requests into calls on a gRPC channel. */
@NullMarked
package dev.quoin.v3.gateway;

import org.jspecify.annotations.NullMarked;
