package dev.quoin.ctl.rebuild;

import dev.quoin.ctl.ClusterOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parsed command line of {@code etcdutl rebuild}.
 *
 * @param endpoints client URLs of members, any of which may be down
 * @param from the client URL of the member to copy from, or null to choose one
 * @param member name or ID of the member whose WAL is lost, or null
 */
record RebuildOptions(
        List<String> endpoints,
        @Nullable String from,
        @Nullable String member,
        ClusterOptions cluster,
        Duration timeout) {}
