/** {@code etcd --proxy on}: an HTTP reverse proxy that follows the cluster's membership. */
@NullMarked
package dev.quoin.proxy.v2;

import org.jspecify.annotations.NullMarked;
