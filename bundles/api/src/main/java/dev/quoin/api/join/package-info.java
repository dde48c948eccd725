/**
 * Lets a member without data add itself to a running cluster, as the flag {@code --join} asks.
 *
 * <p>This example promotes a learner with the {@link dev.quoin.api.join.Joining} service:
 *
 * <pre>{@code
 * JoinSettings settings = JoinSettings.of(Map.of("join", "http://10.0.0.1:2379"));
 * CompletableFuture<Void> promoted = joining.promote(settings, learnerId, List.of());
 * }</pre>
 */
@NullMarked
package dev.quoin.api.join;

import org.jspecify.annotations.NullMarked;
