/** This package serves the requests of the v2 API, and expires v2 keys. */
@NullMarked
package dev.quoin.server.service.v2;

import org.jspecify.annotations.NullMarked;
