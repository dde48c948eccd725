/**
 * The Lock and Election services. Both keep a queue of keys {@code <name>/<lease id in hex>}, ordered by create revision:
 * the layout of etcd's {@code concurrency} client package, so that both kinds of participants exclude each other.
 */
@NullMarked
package dev.quoin.v3.concurrency;

import org.jspecify.annotations.NullMarked;
