/** What the client asks of a transport. This package is never relocated, so it names only types of the JDK. */
@NullMarked
package dev.quoin.client.transport;

import org.jspecify.annotations.NullMarked;
