package dev.quoin.operator.plan;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a member says about its own readiness and free space.
 *
 * @param failures the messages of the checks of {@code /readyz} that fail, by check
 * @param usage the fraction of each limit that the data takes. It lacks the limits that the member does not report
 * @param contents empty for etcd, which does not report them
 */
public record MemberChecks(Map<String, String> failures, Map<Limit, Double> usage, Set<Content> contents) {
    public static final MemberChecks PASSED = new MemberChecks(Map.of(), Map.of());

    /** A limit at which a member refuses writes. */
    public enum Limit {
        QUOTA,
        HEAP,
        /** Members report only whether the disk is nearly full, as 0 or 1. */
        DISK
    }

    /** What a member has, and a rollout could lose. */
    public enum Content {
        /** This includes the keys that are hidden from listings or need a login. */
        V2_KEYS,
        DEPLOYMENT
    }

    public MemberChecks(Map<String, String> failures, Map<Limit, Double> usage) {
        this(failures, usage, Set.of());
    }

    public boolean has(Content content) {
        return contents.contains(content);
    }

    double usage(Limit limit) {
        return usage.getOrDefault(limit, 0.0);
    }

    /** The message of the first check that fails. */
    public Optional<String> failure() {
        return failures.values().stream().findFirst();
    }
}
