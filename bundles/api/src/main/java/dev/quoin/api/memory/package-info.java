/**
 * The one budget for the memory that clients make a process hold.
 *
 * <p>The endpoint charges requests and unread responses by itself. A handler needs this package only for what it builds or keeps
 * beyond that: it gets its request's {@link dev.quoin.api.memory.Charge} from {@code HttpResponder.memory()} or
 * {@code CallContext.memory()}.
 */
@Export
@Version("1.2.0")
@NullMarked
package dev.quoin.api.memory;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
