/** Protobuf's JSON mapping as etcd applies it, with etcd's error messages. */
@NullMarked
package dev.quoin.v3.gateway.json;

import org.jspecify.annotations.NullMarked;
