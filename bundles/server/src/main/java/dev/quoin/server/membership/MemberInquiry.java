package dev.quoin.server.membership;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a GET request to another member, trying its peer URLs in turn until a {@link Reading} accepts a response. Any thread;
 * does not block. The futures complete empty if no URL gives such a response.
 */
public final class MemberInquiry {

    private static final Logger LOG = LoggerFactory.getLogger(MemberInquiry.class);
    private static final int OK = 200;

    private final PeerRequests peers;
    private final String clusterId;
    private final Duration timeout;

    /** A GET request. The header {@code X-Etcd-Cluster-ID} is added to {@code headers}. */
    @SuppressWarnings("ArrayRecordComponent") // handed through, never compared
    public record Question(String path, Map<String, String> headers, byte[] body) {

        public static Question of(String path) {
            return new Question(path, Map.of(), new byte[0]);
        }
    }

    /** Interprets the response from one URL. Runs on an event loop. */
    @FunctionalInterface
    public interface Reading<T> {

        /**
         * The result, or empty to try the next URL.
         *
         * @param response null if the request failed
         * @param failure why it failed
         */
        Optional<T> read(String url, @Nullable PeerResponse response, @Nullable Throwable failure);

        /** Interprets only responses with status 200. */
        static <T> Reading<T> ofGood(Function<PeerResponse, Optional<T>> good) {
            return (url, response, failure) ->
                    response == null || response.status() != OK ? Optional.empty() : good.apply(response);
        }
    }

    /** Each of a member's URLs gets the whole timeout. */
    public MemberInquiry(PeerRequests peers, long clusterId, Duration timeout) {
        this.peers = peers;
        this.clusterId = MemberIds.hex(clusterId);
        this.timeout = timeout;
    }

    /** The first result that {@code reading} returns, or empty. */
    public <T> CompletableFuture<Optional<T>> ask(ClusterMember member, Question question, Reading<T> reading) {
        return ask(member.peerUrls(), 0, question, reading);
    }

    /** Asks the members other than {@code self} at the same time. Their answers by member id, in the order of the list. */
    public static <T> CompletableFuture<Map<Long, T>> askOthers(
            List<ClusterMember> members, long self, Function<ClusterMember, CompletableFuture<Optional<T>>> ask) {
        CompletableFuture<Map<Long, T>> all = CompletableFuture.completedFuture(new LinkedHashMap<>());
        for (ClusterMember member : members) {
            if (member.id() != self) {
                all = all.thenCombine(ask.apply(member), (answers, answer) -> {
                    answer.ifPresent(value -> answers.put(member.id(), value));
                    return answers;
                });
            }
        }
        return all;
    }

    private <T> CompletableFuture<Optional<T>> ask(List<String> urls, int at, Question question, Reading<T> reading) {
        if (at == urls.size()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        String url = urls.get(at);
        Map<String, String> headers = new HashMap<>(question.headers());
        headers.put("X-Etcd-Cluster-ID", clusterId);
        PeerRequest request = new PeerRequest(url, "GET", question.path(), headers, question.body(), timeout);
        // Callers wait for this future before they ask again, so it must complete normally whatever is thrown.
        return CompletableFuture.completedFuture(request)
                .thenCompose(peers::send)
                .handle((response, failure) -> reading.read(url, response, failure))
                .exceptionally(failure -> {
                    LOG.atWarn()
                            .addKeyValue("url", url + question.path())
                            .setCause(failure)
                            .log("failed to read a member's response");
                    return Optional.empty();
                })
                .thenCompose(answer -> answer.isPresent()
                        ? CompletableFuture.completedFuture(answer)
                        : ask(urls, at + 1, question, reading));
    }
}
