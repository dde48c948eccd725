/** Between a gRPC call and a request to the member: the caller, and the status of a failure. */
@NullMarked
package dev.quoin.calls.member;

import org.jspecify.annotations.NullMarked;
