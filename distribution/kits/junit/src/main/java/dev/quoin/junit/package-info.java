/**
 * Runs real Quoin clusters inside a test's JVM. Annotate a JUnit 5 test with {@link dev.quoin.junit.Quoin}, or start
 * and close a {@link dev.quoin.junit.Cluster} yourself:
 *
 * <pre>{@code
 * try (Cluster cluster = Cluster.of(3).start()) {
 *     List<URI> endpoints = cluster.endpoints(); // Pass these to any etcd client.
 *     Member first = cluster.leader();
 *     first.kill();
 *     assertNotSame(first, cluster.leader());
 * }
 * }</pre>
 */
@NullMarked
package dev.quoin.junit;

import org.jspecify.annotations.NullMarked;
