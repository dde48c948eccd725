/**
 * Lets a new member find its cluster, and a proxy its endpoints, through a discovery service or DNS SRV records.
 *
 * <p>This example uses the {@link dev.quoin.api.discovery.Discovery} service to find the client URLs of a domain:
 *
 * <pre>{@code
 * CompletableFuture<List<String>> urls = discovery.clientEndpoints("example.com", "")
 *         .thenApply(records -> records.stream().map(SrvRecord::url).toList());
 * }</pre>
 */
@NullMarked
package dev.quoin.api.discovery;

import org.jspecify.annotations.NullMarked;
