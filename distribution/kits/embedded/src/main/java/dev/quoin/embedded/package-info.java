/**
 * Runs a Quoin member, with durable data, inside any Java application.
 *
 * <pre>{@code
 * try (EmbeddedMember member = EmbeddedMember.builder().dataDirectory(Path.of("data")).start()) {
 *     member.ready().join();
 *     member.client().put("greeting", "hello").join();
 * }
 * }</pre>
 */
@NullMarked
package dev.quoin.embedded;

import org.jspecify.annotations.NullMarked;
