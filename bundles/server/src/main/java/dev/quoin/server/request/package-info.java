/** The services that answer requests, and the proposals and read indexes that they use. */
@NullMarked
package dev.quoin.server.request;

import org.jspecify.annotations.NullMarked;
