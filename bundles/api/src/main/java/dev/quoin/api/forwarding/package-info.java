/**
 * Base classes for wrappers of the core services, of the objects that they open, and of storage engines.
 *
 * <p>A wrapper implements {@code delegate()} and overrides what it changes. All other methods are forwarded, including the interface's
 * default methods:
 *
 * <pre><code>
 * &#64;Component(service = Disk.class, property = "service.ranking:Integer=100")
 * public final class LoggingDisk extends ForwardingDisk {
 *     &#64;Reference
 *     Disk next;
 *
 *     protected Disk delegate() {
 *         return next;
 *     }
 *
 *     public void delete(Path path) throws IOException {
 *         System.getLogger("disk").log(System.Logger.Level.INFO, "deleting " + path);
 *         super.delete(path);
 *     }
 * }
 * </code></pre>
 *
 * <p>The annotation must name the {@code service}, because a component by default offers only the interfaces that its own class declares.
 *
 * <p>Some methods are a more convenient or a faster form of another, as {@code Disk.discard} is of {@code delete}. <b>Such a method does
 * not bypass an override of the other.</b> It then calls the override, so the wrapper above logs discarded files too. That can be slower,
 * as each method's description says. To keep the faster form, override both: {@code super} then only forwards.
 *
 * <p>The objects that a method returns are not wrapped, unless the subclass wraps them. {@code equals}, {@code hashCode} and
 * {@code toString} are not forwarded. The base classes have no state, so a wrapper is as thread-safe as its delegate and its own code.
 */
@Version("1.0.0")
@NullMarked
package dev.quoin.api.forwarding;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
