package dev.quoin.proxy.gateway;

import dev.quoin.api.discovery.SrvRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Picks endpoints as RFC 2782 describes: the lowest priority first, by weight within it, and in turn without weights. */
final class EndpointPicker {
    /** Beside weighted endpoints, those of weight 0 get one connection in this many. */
    private static final int UNWEIGHTED_ODDS = 100;

    private final List<SrvRecord> endpoints;
    private final RandomGenerator random;
    private final Set<SrvRecord> inactive = new HashSet<>();
    private int turn;

    EndpointPicker(List<SrvRecord> endpoints, RandomGenerator random) {
        this.endpoints = endpoints;
        this.random = random;
    }

    /** An endpoint that was not tried, or null. Inactive ones come last, since they may have recovered. */
    synchronized @Nullable SrvRecord pick(Set<SrvRecord> tried) {
        List<SrvRecord> left =
                endpoints.stream().filter(e -> !tried.contains(e)).toList();
        List<SrvRecord> active =
                left.stream().filter(e -> !inactive.contains(e)).toList();
        return left.isEmpty() ? null : pickAmong(active.isEmpty() ? left : active);
    }

    private SrvRecord pickAmong(List<SrvRecord> candidates) {
        int priority = candidates.stream().mapToInt(SrvRecord::priority).min().orElseThrow();
        List<SrvRecord> best =
                candidates.stream().filter(e -> e.priority() == priority).toList();
        List<SrvRecord> unweighted = best.stream().filter(e -> e.weight() == 0).toList();
        int total = best.stream().mapToInt(SrvRecord::weight).sum();
        if (total == 0 || (!unweighted.isEmpty() && random.nextInt(UNWEIGHTED_ODDS) == 0)) {
            return unweighted.get(Math.floorMod(turn++, unweighted.size()));
        }
        int index = 0;
        for (int point = random.nextInt(total); point >= best.get(index).weight(); index++) {
            point -= best.get(index).weight();
        }
        return best.get(index);
    }

    /** Returns whether the endpoint was active. */
    synchronized boolean deactivate(SrvRecord endpoint) {
        return inactive.add(endpoint);
    }

    /** Returns whether the endpoint was inactive. */
    synchronized boolean activate(SrvRecord endpoint) {
        return inactive.remove(endpoint);
    }

    synchronized List<SrvRecord> inactive() {
        return List.copyOf(inactive);
    }
}
