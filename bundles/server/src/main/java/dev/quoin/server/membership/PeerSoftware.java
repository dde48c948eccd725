package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What another member runs. A member announces that in the headers of its response to {@code /quoin/hash} without an index, which
 * Quoin refuses with status 400. etcd answers 404.
 *
 * @param release its release of Quoin as it has sent it, or {@code etcd}; no behaviour depends on it
 * @param raisesRevision whether it applies a {@link RevisionRaise}
 */
public record PeerSoftware(String release, boolean raisesRevision) {
    /** Release 1.5.0 reads this, and otherwise issues simple tokens in a form that etcd refuses. */
    private static final String PROTOCOL = "2";

    static final PeerSoftware ETCD = new PeerSoftware("etcd", false);

    private static final String PROTOCOL_HEADER = "x-quoin-protocol";
    private static final String RELEASE_HEADER = "x-quoin-release";
    private static final String RAISE_HEADER = "x-quoin-raises-revision";
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    /** Returns the headers with which this member announces itself. */
    public static Map<String, String> ownHeaders() {
        return Map.of(PROTOCOL_HEADER, PROTOCOL, RELEASE_HEADER, Releases.OWN, RAISE_HEADER, "1");
    }

    /** The result is empty if the member does not answer, as while it starts or stops. */
    public static CompletableFuture<Optional<PeerSoftware>> ask(MemberInquiry inquiry, ClusterMember member) {
        return inquiry.ask(member, Question.of("/quoin/hash"), (url, response, failure) -> of(response));
    }

    private static Optional<PeerSoftware> of(@Nullable PeerResponse response) {
        if (response == null || response.status() != BAD_REQUEST) {
            return response != null && response.status() == NOT_FOUND ? Optional.of(ETCD) : Optional.empty();
        }
        return Optional.ofNullable(response.headers().get(RELEASE_HEADER))
                .map(release -> new PeerSoftware(release, response.headers().containsKey(RAISE_HEADER)));
    }

    public boolean isEtcd() {
        return equals(ETCD);
    }
}
