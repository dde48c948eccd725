/** {@code /v2/members}, {@code /v2/machines}, {@code /v2/stats} and {@code /config/local/log}. */
@NullMarked
package dev.quoin.v2.cluster;

import org.jspecify.annotations.NullMarked;
