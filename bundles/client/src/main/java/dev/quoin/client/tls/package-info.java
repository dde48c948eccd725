/** The client's certificate, and its trust in servers. */
@NullMarked
package dev.quoin.client.tls;

import org.jspecify.annotations.NullMarked;
