/**
 * When connections between members must use TLS although their URLs do not ask for it.
 *
 * <p>The {@code endpoint} bundle provides {@link dev.quoin.api.peertls.PeerTlsPolicy}, and the peer transport follows it.
 */
@Version("1.0.0")
@NullMarked
package dev.quoin.api.peertls;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
