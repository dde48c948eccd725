package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Server;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks a member's client port for pages; the empty string where nobody answers. */
final class HealthPages {

    private static final Pattern CLUSTER_VERSION = Pattern.compile("\"etcdcluster\":\"([^\"]*)\"");

    String ready(Server member) {
        return member.page("/readyz?verbose");
    }

    /** Whether all checks are well. */
    boolean isReady(Server member) {
        // A line of its own: where a check fails, the page ends with the line of the last one, which may be well.
        return ready(member).endsWith("\nok\n");
    }

    /** One check of those. */
    String ready(Server member, String check) {
        return member.page("/readyz/" + check);
    }

    String metrics(Server member) {
        return member.page("/metrics");
    }

    /** The cluster's version, as this member knows it. */
    String clusterVersion(Server member) {
        Matcher found = CLUSTER_VERSION.matcher(member.page("/version"));
        return found.find() ? found.group(1) : "";
    }
}
