package dev.quoin.server.membership;

import java.io.IOException;

/** The cluster version is above this member's, so the other members may propose entries that it cannot apply. */
public final class InvalidDowngradeException extends IOException {

    private static final long serialVersionUID = 1L;

    InvalidDowngradeException(Version own, Version cluster) {
        super("invalid downgrade; server version is lower than determined cluster version (current-server-version: "
                + own + ", determined-cluster-version: " + cluster.series() + "); start with --compatibility-level="
                + cluster.series() + ", and run `etcdctl downgrade enable " + cluster.major() + "."
                + (cluster.minor() - 1) + "` before lowering the level");
    }
}
