package dev.quoin.server.bootstrap;

import dev.quoin.server.membership.Fork;
import java.util.List;

/** The place that a member with {@code --members} and without data has found. If it {@code founds} the cluster, its members are the founders. */
public record ListedPlace(long memberId, RemoteCluster cluster, boolean founds, List<Fork> forks) {}
