/**
 * Request filters: services that may refuse a v3 request after it is authorised, and before it is proposed or read.
 *
 * <p>Provided by any bundle, such as {@code limits}; consumed by {@code server}.
 *
 * <p>Register a {@link dev.quoin.api.filter.RequestFilter} as an OSGi service. This one refuses large values:
 *
 * <pre>{@code
 * RequestFilter filter = request -> {
 *     for (PutRequest put : request.puts()) {
 *         if (put.getValue().size() > 4096) {
 *             throw new MemberException(EtcdError.Code.INVALID_ARGUMENT, "use a value of at most 4 KiB");
 *         }
 *     }
 * };
 * bundleContext.registerService(RequestFilter.class, filter, null);
 * }</pre>
 */
@Version("1.1.0")
@NullMarked
package dev.quoin.api.filter;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
