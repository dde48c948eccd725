/**
 * Runs Quoin with your own bundles in a Pax Exam container. Add {@link dev.quoin.exam.QuoinOption#quoin()} to the
 * options of a Pax Exam test, or start the container from any other test:
 *
 * <pre>{@code
 * try (QuoinContainer container = QuoinOption.quoin().bundles(Path.of("target/classes")).start()) {
 *     URI endpoint = container.clientUrl(); // Pass this to any etcd client.
 * }
 * }</pre>
 */
@NullMarked
package dev.quoin.exam;

import org.jspecify.annotations.NullMarked;
