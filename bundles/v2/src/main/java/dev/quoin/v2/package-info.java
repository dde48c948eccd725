/** etcd's v2 HTTP API: the component, its configuration and the routes. */
@NullMarked
package dev.quoin.v2;

import org.jspecify.annotations.NullMarked;
