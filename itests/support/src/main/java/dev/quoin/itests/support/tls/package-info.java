/** Certificates for tests. A module that uses them adds {@code bcpkix-jdk18on} in scope {@code test}. */
@NullMarked
package dev.quoin.itests.support.tls;

import org.jspecify.annotations.NullMarked;
