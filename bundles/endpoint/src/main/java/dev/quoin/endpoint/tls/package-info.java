/**
 * Certificates from PEM files, read again when they change; what a client's certificate must satisfy.
 *
 * <p>TLS is the JDK's, over the JVM's first cryptography provider, which {@code bin/etcd} makes a native one. Netty's
 * BoringSSL is not used, because it refuses certificates with Ed25519 or P-521 keys, which etcd accepts.
 * {@code ChainVerifier} applies Go's rules instead of PKIX, which differs from them in both directions.
 */
@NullMarked
package dev.quoin.endpoint.tls;

import org.jspecify.annotations.NullMarked;
