/**
 * The interface through which bundles send requests to the local cluster member. Start at
 * {@link dev.quoin.api.server.Member}.
 *
 * <p>The {@code server} bundle provides it to the bundles that serve clients, such as {@code v3}. Requests and
 * responses are etcd's protobuf messages, so a request enters the Raft log without conversion. This example reads a key
 * with a client's token:
 *
 * <pre>{@code
 * RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("greeting")).build();
 * CompletableFuture<RangeResponse> result = new CompletableFuture<>();
 * member.keyValues().range(new Caller(token, ""), request, new Reply<>() {
 *     public void done(RangeResponse response) { result.complete(response); }
 *     public void failed(MemberException failure) { result.completeExceptionally(failure); }
 * });
 * }</pre>
 */
@Version("1.0.4")
@NullMarked
package dev.quoin.api.server;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
