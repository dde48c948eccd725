package dev.quoin.spring;

import dev.quoin.gocompat.net.EtcdUrls;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an application without {@code quoin.members} working under a scheduler that starts a copy, or publishes its name, only once a copy is
 * ready. Release 1.2.0 allows that, and it is the default of a StatefulSet. The member's vote then depends on the application's readiness,
 * so readiness must not wait for it. The sign is that the member's own name, or too many names for a quorum, do not resolve. One thread at a time.
 */
final class UnpublishedNames {
    private static final Logger LOG = LoggerFactory.getLogger(UnpublishedNames.class);

    private final List<String> ownUrls;
    private final List<String> clusterUrls;
    private final Predicate<String> resolves;
    private volatile boolean excused;

    UnpublishedNames(List<String> ownUrls, List<String> clusterUrls, Predicate<String> resolves) {
        this.ownUrls = ownUrls;
        this.clusterUrls = clusterUrls;
        this.resolves = resolves;
    }

    static UnpublishedNames of(QuoinProperties properties) {
        QuoinProperties.Member member = properties.member();
        return member == null || !properties.members().isEmpty()
                ? new UnpublishedNames(List.of(), List.of(), url -> true)
                : new UnpublishedNames(
                        member.peerUrls(),
                        Stream.concat(member.initialCluster().stream(), member.join().stream())
                                .toList(),
                        UnpublishedNames::hasAddress);
    }

    /** Returns the problem unless it is excused. That lasts until the problem ends, because the names would otherwise vanish again. */
    Optional<String> unlessExcused(Optional<String> problem) {
        if (problem.isEmpty()) {
            excused = false;
        } else if (!excused && (isUnresolved(ownUrls) || isUnresolved(clusterUrls))) {
            excused = true;
            LOG.warn(
                    "the members' host names do not resolve, so the application is ready without its member; use quoin.members, and publish the names of all copies");
        }
        return excused ? Optional.empty() : problem;
    }

    private boolean isUnresolved(List<String> urls) {
        return !urls.isEmpty() && 2 * urls.stream().filter(resolves).count() <= urls.size();
    }

    private static boolean hasAddress(String url) {
        try {
            return !url.matches("(.*=)?https?://.*") || InetAddress.getAllByName(EtcdUrls.host(url)).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
