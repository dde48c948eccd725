/**
 * A storage engine on RocksDB's public Java API.
 *
 * <p>A call on a closed object of RocksDB crashes the JVM. So no such object leaves this package, and each is used only under a lock
 * that its closing takes exclusively.
 */
@NullMarked
package dev.quoin.backend.rocksdb;

import org.jspecify.annotations.NullMarked;
