/** The v2 API on the v3 key space ({@code --experimental-enable-v2v3}), in etcd's layout of keys. */
@NullMarked
package dev.quoin.v2.v2v3;

import org.jspecify.annotations.NullMarked;
