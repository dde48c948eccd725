/** {@code etcd gateway}, {@code etcd grpc-proxy} and {@code etcd --proxy}: from flags to a framework without a member. */
@NullMarked
package dev.quoin.launcher.proxy;

import org.jspecify.annotations.NullMarked;
