/** Translates between gRPC calls and requests to the member: credentials in, error statuses out. */
@NullMarked
package dev.quoin.calls.member;

import org.jspecify.annotations.NullMarked;
