/**
 * An asynchronous client for etcd's v3 API. Start at {@link dev.quoin.client.Client}.
 *
 * <p>This example writes a key and reads it back:
 *
 * <pre>{@code
 * try (Client client = Client.builder().endpoints("http://127.0.0.1:2379").build()) {
 *     client.put("greeting", "hello").join();
 *     Optional<KeyValue> found = client.get("greeting").join();
 *     found.ifPresent(entry -> System.out.println(entry.getValue().toStringUtf8()));
 * }
 * }</pre>
 */
@Export
@NullMarked
@Version("1.3.0")
package dev.quoin.client;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
