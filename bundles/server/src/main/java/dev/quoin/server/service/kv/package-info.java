/** This package serves the KV and Watch services, and compacts the key history automatically. */
@NullMarked
package dev.quoin.server.service.kv;

import org.jspecify.annotations.NullMarked;
