package dev.quoin.server.membership;

import dev.quoin.gocompat.net.EtcdUrls;
import java.util.Collection;

/** Which peer URLs a member may have. */
public final class PeerUrls {

    private PeerUrls() {}

    /**
     * Whether there is at least one URL, and every etcd release of the cluster version accepts each.
     *
     * @param clusterVersion such as {@code 3.5.0}; empty while it is not decided
     */
    public static boolean valid(Collection<String> urls, String clusterVersion) {
        // Early releases of 3.5 know no socket paths.
        boolean socketPaths = clusterVersion.matches("3\\.[6-9].*");
        return !urls.isEmpty() && urls.stream().allMatch(url -> EtcdUrls.isPeerUrl(url, socketPaths));
    }
}
