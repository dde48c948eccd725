/** {@code etcd gateway}: forwards TCP connections without looking at them. */
@NullMarked
package dev.quoin.proxy.gateway;

import org.jspecify.annotations.NullMarked;
