package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the members which version they are, over their peer ports. Nothing here blocks. */
public final class MemberVersions {

    private static final Logger LOG = LoggerFactory.getLogger(MemberVersions.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final int OK = 200;

    private final PeerRequests peers;

    public MemberVersions(PeerRequests peers) {
        this.peers = peers;
    }

    /** The versions of all members, {@code own} included; empty if one of them did not answer. */
    public CompletableFuture<List<Version>> all(List<ClusterMember> others, Version own) {
        List<CompletableFuture<Optional<Version>>> answers =
                others.stream().map(member -> version(member, own)).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    List<Version> all = new ArrayList<>(List.of(own));
                    answers.forEach(answer -> answer.join().ifPresent(all::add));
                    return all.size() > others.size() ? all : List.of();
                });
    }

    private CompletableFuture<Optional<Version>> version(ClusterMember member, Version own) {
        return ask(member, 0).thenApply(answer -> {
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

    /** Asks one URL after the other; what the first one answers that can be reached. */
    private CompletableFuture<Optional<String>> ask(ClusterMember member, int at) {
        if (at == member.peerUrls().size()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String url = member.peerUrls().get(at);
        return peers.send(PeerRequest.get(url, "/version", TIMEOUT))
                .handle((response, failure) -> {
                    Optional<PeerResponse> answer =
                            Optional.ofNullable(response).filter(present -> present.status() == OK);
                    if (answer.isEmpty()) {
                        LOG.atWarn()
                                .addKeyValue("address", url + "/version")
                                .addKeyValue("remote-member-id", MemberIds.hex(member.id()))
                                .setCause(failure)
                                .log("failed to reach the peer URL");
                    }
                    return answer;
                })
                .thenCompose(answer -> answer.isPresent()
                        ? CompletableFuture.completedFuture(
                                MembershipJson.versionField(answer.get().body(), "etcdserver"))
                        : ask(member, at + 1));
    }
}
