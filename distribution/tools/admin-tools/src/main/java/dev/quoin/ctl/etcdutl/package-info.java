/**
 * {@code bin/etcdutl}: commands on snapshots, and on the data directory of one member.
 *
 * <p>A command reads a database through {@code Databases} or {@code StoppedMember}, collects its changes in an
 * {@code EditedDatabase}, and stores them atomically: in place, or in a {@code NewDirectory}.
 */
@NullMarked
package dev.quoin.ctl.etcdutl;

import org.jspecify.annotations.NullMarked;
