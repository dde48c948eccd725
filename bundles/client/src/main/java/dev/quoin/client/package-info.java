/** An asynchronous client for etcd's v3 API. Start at {@link dev.quoin.client.Client}. */
@Export
@NullMarked
@Version("1.1.0")
package dev.quoin.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
