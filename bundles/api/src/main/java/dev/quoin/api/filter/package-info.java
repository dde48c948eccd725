/**
 * Request filters: services that may refuse a v3 request after it is authorised, and before it is proposed or read.
 *
 * <p>Provided by any bundle, such as {@code limits}; consumed by {@code server}.
 */
@Export
@Version("1.0.1")
@NullMarked
package dev.quoin.api.filter;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
