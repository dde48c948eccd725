/**
 * Reading and writing of etcd's {@code .snap} files and bbolt database files.
 *
 * <p>The {@code snapshot} bundle provides this API. A <em>database image</em> is a whole store in the bbolt format, in
 * which any storage engine's data can be exchanged with etcd's tools and with other members. This example writes a
 * backup in the format of {@code etcdctl snapshot save} to a channel:
 *
 * <pre>{@code
 * try (BackendSnapshot snapshot = store.pin()) {
 *     DigestChannel out = new DigestChannel(channel);
 *     images.prepare(snapshot).writeTo(out, written -> {});
 *     out.finish();
 * }
 * }</pre>
 */
@Version("1.0.3")
@NullMarked
package dev.quoin.api.snapshot;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
