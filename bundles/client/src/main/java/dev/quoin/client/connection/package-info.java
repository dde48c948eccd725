/** The threads, connections, failover and token of a client. */
@NullMarked
package dev.quoin.client.connection;

import org.jspecify.annotations.NullMarked;
