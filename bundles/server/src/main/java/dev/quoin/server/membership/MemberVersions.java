package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import dev.quoin.server.membership.MemberInquiry.Reading;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the members which version they are, over their peer ports. Nothing here blocks. */
public final class MemberVersions {

    private static final Logger LOG = LoggerFactory.getLogger(MemberVersions.class);
    private static final int OK = 200;

    private final MemberInquiry inquiry;

    public MemberVersions(PeerRequests peers, long clusterId, Duration timeout) {
        this.inquiry = new MemberInquiry(peers, clusterId, timeout);
    }

    /** The versions of all members, {@code own} for {@code self} included; empty if one of them did not answer. */
    public CompletableFuture<List<Version>> all(List<ClusterMember> members, long self, Version own) {
        long others = members.stream().filter(member -> member.id() != self).count();
        return ofOthers(members, self, own)
                .thenApply(answers -> answers.size() < others
                        ? List.of()
                        : Stream.concat(Stream.of(own), answers.values().stream())
                                .toList());
    }

    /** The versions of the members other than {@code self} that answer, by their IDs. */
    public CompletableFuture<Map<Long, Version>> ofOthers(List<ClusterMember> members, long self, Version own) {
        return MemberInquiry.askOthers(members, self, member -> version(member, own));
    }

    private CompletableFuture<Optional<Version>> version(ClusterMember member, Version own) {
        Reading<String> reading = (url, response, failure) -> read(member, url, response, failure);
        return inquiry.ask(member, Question.of("/version"), reading).thenApply(answer -> {
            Optional<Version> version = answer.flatMap(Version::parse);
            if (version.isEmpty()) {
                LOG.atWarn()
                        .addKeyValue("remote-member-id", MemberIds.hex(member.id()))
                        .addKeyValue("remote-member-version", answer.orElse(""))
                        .log("failed to get version");
            } else if (own.below(version.get())) {
                LOG.atWarn()
                        .addKeyValue("local-member-version", own)
                        .addKeyValue("remote-member-id", MemberIds.hex(member.id()))
                        .addKeyValue("remote-member-version", version.get())
                        .log("leader found higher-versioned member");
            }
            return version;
        });
    }

    /** The server version in a response, or the empty string if it is malformed. Empty if the next URL is to be tried. */
    private static Optional<String> read(
            ClusterMember member, String url, @Nullable PeerResponse response, @Nullable Throwable failure) {
        if (response != null && response.status() == OK) {
            return Optional.of(
                    MembershipJson.versionField(response.body(), "etcdserver").orElse(""));
        }
        LOG.atWarn()
                .addKeyValue("address", url + "/version")
                .addKeyValue("remote-member-id", MemberIds.hex(member.id()))
                .setCause(failure)
                .log("failed to reach the peer URL");
        return Optional.empty();
    }
}
