package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.membership.MemberIds;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends this package's requests to the processes at peer URLs. Any thread; nothing blocks, and no future fails. */
public record PeerSurvey(PeerRequests peers, Duration timeout) {

    /** Asks a voter for the next change that makes the sender a voter. */
    static final String JOIN_PATH = "/quoin/join";

    /** Asks a member whether it can connect to the URLs that the sender advertises. */
    static final String REACH_PATH = "/quoin/reach";

    static final int OK = 200;
    static final int NOT_FOUND = 404;

    private static final int TEXT_CHARS_MAX = 500;

    /** The outcome at one URL. {@code failure} says why there is no state. */
    public record Answer(String url, Optional<PeerState> state, Kind kind, String failure) {
        public enum Kind {
            STATE,
            /** A member's process has answered that cannot tell its ID now. */
            STARTING,
            /** The process does not know the question. */
            NO_STATE,
            /** The process is not the one that was asked. */
            STRANGER,
            SILENT
        }
    }

    /** The response to a request; the status is 0 if there was none. */
    record Outcome(int status, String text) {}

    /** Asks each URL for its {@link PeerState}, which has the {@link PeerState#removal} of the member {@code subject}. */
    CompletableFuture<List<Answer>> ask(Collection<String> urls, long subject) {
        String path = PeerState.PATH + "?id=" + MemberIds.hex(subject);
        return all(urls.stream()
                .distinct()
                .map(url -> peers.send(PeerRequest.get(url, path, timeout))
                        .handle((response, failure) -> failure == null
                                ? read(url, response)
                                : new Answer(url, Optional.empty(), Answer.Kind.SILENT, text(failure))))
                .toList());
    }

    CompletableFuture<Outcome> post(String url, String path, PeerState own) {
        // The other member asks the others, confirms its quorum, and makes a change.
        PeerRequest request =
                new PeerRequest(url, "POST", path, Map.of(), own.json().getBytes(UTF_8), timeout.multipliedBy(4));
        return peers.send(request)
                .handle((response, failure) -> failure == null
                        ? new Outcome(response.status(), oneLine(new String(response.body(), UTF_8)))
                        : new Outcome(0, text(failure)));
    }

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> futures.stream().map(CompletableFuture::join).toList());
    }

    private static Answer read(String url, PeerResponse response) {
        Optional<PeerState> state = response.status() == OK ? PeerState.parse(response.body()) : Optional.empty();
        if (state.isPresent()) {
            return new Answer(url, state, Answer.Kind.STATE, "");
        } else if (response.status() == NOT_FOUND) {
            return new Answer(url, state, Answer.Kind.NO_STATE, "it is etcd, Quoin before 1.3, or no peer port");
        }
        // A proxy in front of a member that is gone has the same status as a member that starts.
        return new String(response.body(), UTF_8).startsWith(EtcdError.STOPPED.text())
                ? new Answer(url, state, Answer.Kind.STARTING, "it is starting or stopping")
                : new Answer(
                        url,
                        state,
                        Answer.Kind.STRANGER,
                        "its response, with status " + response.status() + ", is not a member's");
    }

    static String text(Throwable failure) {
        Throwable cause = failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        return oneLine(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }

    static String oneLine(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX))
                .replaceAll("\\p{Cntrl}", " ")
                .strip();
    }
}
