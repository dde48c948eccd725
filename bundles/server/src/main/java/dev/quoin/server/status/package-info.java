/**
 * Reports what this member runs, and compares it with the other members. Nothing here affects whether it serves.
 *
 * <p>{@code quoin cluster status} reads the comparison from {@code GET /quoin/cluster} by HTTP over TCP, and prints
 * that JSON with {@code -w json}. If no endpoint can make the comparison, the command tries the other members' client
 * URLs, and otherwise compares only the releases in their metrics. A bundle adds its own rows and problems by
 * registering a {@code StatusSource}.
 *
 * <p>Not every member reports everything. In Karaf or another host, a member reports Quoin's bundles and those that
 * import its packages, without hashes. A member that waits for its deployment reports the row {@code gate}, and neither
 * filters nor authenticators. One without the bundle {@code operations} reports no bundles.
 * etcd counts as lacking every filter and
 * authenticator. A member that is down, hangs or is cut off causes a warning, after at most three seconds and two
 * election timeouts for each peer URL.
 */
@NullMarked
package dev.quoin.server.status;

import org.jspecify.annotations.NullMarked;
