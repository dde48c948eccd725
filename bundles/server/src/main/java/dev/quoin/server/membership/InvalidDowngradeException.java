package dev.quoin.server.membership;

import java.io.IOException;

/** The cluster version is above this member's, so the other members may propose entries that it cannot apply. */
public final class InvalidDowngradeException extends IOException {

    private static final long serialVersionUID = 1L;

    InvalidDowngradeException(Version own, Version cluster) {
        super("invalid downgrade; server version is lower than determined cluster version (current-server-version: "
                + own + ", determined-cluster-version: " + cluster.series() + "); " + advice(cluster));
    }

    private static String advice(Version cluster) {
        String downgrade = "`etcdctl downgrade enable " + cluster.major() + "." + (cluster.minor() - 1) + "`";
        Version newest = EtcdRelease.newest().version();
        return newest.cluster().below(cluster.cluster())
                ? "this release of Quoin has no level above " + newest.series() + ". Use a newer release, or run etcd "
                        + cluster.series() + " and downgrade the cluster to " + newest.series() + ", beginning with "
                        + downgrade
                : "start with --compatibility-level=" + cluster.series() + ", and run " + downgrade
                        + " before lowering the level";
    }
}
