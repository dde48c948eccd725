package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.util.List;

/** Makes the last member of each cluster its leader, and takes these away at the same time: killed, stopped and paused in turn. */
final class Outages {
    private static final int AWAY_MILLIS = 10_000;

    private enum Kind {
        KILL,
        STOP,
        PAUSE
    }

    private final List<ClusterProcesses> clusters;
    private int count;

    Outages(List<ClusterProcesses> clusters) {
        this.clusters = clusters;
    }

    /** Returns the members that keep running. */
    static List<ServerProcess> spared(ClusterProcesses cluster) {
        return cluster.members().subList(0, ClusterProcesses.MEMBERS - 1);
    }

    private static ServerProcess last(ClusterProcesses cluster) {
        return cluster.members().get(ClusterProcesses.MEMBERS - 1);
    }

    /** Causes the next outage, and returns when the members' processes run again. */
    void next() throws IOException {
        Kind kind = Kind.values()[count++ % Kind.values().length];
        for (ClusterProcesses cluster : clusters) {
            cluster.moveLeaderTo(last(cluster));
        }
        for (ClusterProcesses cluster : clusters) {
            switch (kind) {
                case KILL -> last(cluster).kill();
                case STOP -> last(cluster).server().stop();
                case PAUSE -> last(cluster).server().pause();
            }
        }
        Await.millis(AWAY_MILLIS);
        for (ClusterProcesses cluster : clusters) {
            if (kind == Kind.PAUSE) {
                last(cluster).server().resume();
            } else {
                last(cluster).launch();
            }
        }
    }
}
