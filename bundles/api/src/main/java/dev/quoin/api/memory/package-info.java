/**
 * The process-wide budget for memory that is held on behalf of clients.
 *
 * <p>The endpoint charges requests and unread responses by itself. A handler needs this package only for what it builds
 * or keeps beyond that: it gets its request's {@link dev.quoin.api.memory.Charge} from {@code HttpResponder.memory()}
 * or {@code CallContext.memory()}. Charge a response to a {@code child(Charge.Kind.RESPONSE)}, which never waits for
 * requests. A plugin's gRPC calls and {@code GET} requests use the budget's shares of reads, and its other HTTP requests
 * those of writes, until {@code Charge.classify} changes that.
 *
 * <p>For example, an HTTP handler reserves memory before it builds a large response:
 *
 * <pre>{@code
 * Charge memory = responder.memory();
 * if (!memory.tryAdd(size)) {
 *     refuse(request, responder, memory.refusal(size));
 *     return;
 * }
 * byte[] body = new byte[size];
 * }</pre>
 */
@Version("1.4.0")
@NullMarked
package dev.quoin.api.memory;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
