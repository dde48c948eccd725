package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.server.membership.MemberInquiry.Question;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What another member runs. A member announces that in the headers of its response to {@code /quoin/hash} without an index, which every
 * release of Quoin refuses with status 400. etcd answers 404.
 *
 * @param protocol its version of Quoin's own peer protocol
 * @param release its release of Quoin as it has sent it, or {@code etcd}; no behaviour depends on it
 */
public record PeerSoftware(int protocol, String release) {
    /** Accepts only a simple token that names the entry of its own login. Releases that send no header speak it. */
    public static final int FIRST_PROTOCOL = 1;

    /** Also accepts a simple token that names the entry before its login, as etcd does from 3.5 on. */
    private static final int CURRENT_PROTOCOL = 2;

    static final PeerSoftware ETCD = new PeerSoftware(0, "etcd");

    private static final String PROTOCOL_HEADER = "x-quoin-protocol";
    private static final String RELEASE_HEADER = "x-quoin-release";
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    /** Returns the headers with which this member announces itself. */
    public static Map<String, String> ownHeaders() {
        return Map.of(PROTOCOL_HEADER, Integer.toString(CURRENT_PROTOCOL), RELEASE_HEADER, Releases.OWN);
    }

    /** The result is empty if the member does not answer, as while it starts or stops. */
    public static CompletableFuture<Optional<PeerSoftware>> ask(MemberInquiry inquiry, ClusterMember member) {
        return inquiry.ask(member, Question.of("/quoin/hash"), (url, response, failure) -> of(response));
    }

    private static Optional<PeerSoftware> of(@Nullable PeerResponse response) {
        if (response == null || response.status() != BAD_REQUEST) {
            return response != null && response.status() == NOT_FOUND ? Optional.of(ETCD) : Optional.empty();
        }
        Map<String, String> headers = response.headers();
        return Optional.of(headers.getOrDefault(PROTOCOL_HEADER, Integer.toString(FIRST_PROTOCOL)))
                .filter(version -> version.matches("\\d{1,9}"))
                .map(version ->
                        new PeerSoftware(Integer.parseInt(version), headers.getOrDefault(RELEASE_HEADER, "pre-1.0")));
    }

    public boolean isEtcd() {
        return equals(ETCD);
    }
}
