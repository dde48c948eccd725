package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.membership.MemberIds;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Asks the processes at peer URLs for their {@link PeerState}, or for admission. Any thread; nothing blocks, and no future fails. */
public record PeerSurvey(PeerRequests peers, Duration timeout) {
    public static final String JOIN_PATH = "/quoin/join";

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final String STARTING = "it is starting or stopping";
    private static final int TEXT_CHARS_MAX = 500;

    /**
     * The outcome at one URL.
     *
     * @param responded whether there was any HTTP response
     * @param failure why there is no state
     */
    public record Answer(String url, Optional<PeerState> state, boolean responded, String failure) {
        /** Returns whether a member's process has answered that cannot tell its ID now. */
        public boolean isStarting() {
            return failure.equals(STARTING);
        }
    }

    /** Returns the answers in the order of the URLs. Each state has the {@link Removal} of the member {@code subject}. */
    public CompletableFuture<List<Answer>> ask(Collection<String> urls, long subject) {
        String path = PeerState.PATH + "?id=" + MemberIds.hex(subject);
        List<CompletableFuture<Answer>> answers = urls.stream()
                .map(url -> peers.send(PeerRequest.get(url, path, timeout))
                        .handle((response, failure) -> failure == null
                                ? read(url, response)
                                : new Answer(url, Optional.empty(), false, text(failure))))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the states of those that answer. */
    public CompletableFuture<List<PeerState>> states(Collection<String> urls, long subject) {
        return ask(urls, subject)
                .thenApply(answers -> answers.stream()
                        .flatMap(answer -> answer.state().stream())
                        .toList());
    }

    /**
     * Asks the leader, or else another of the members that admit, for the next change that makes {@code own} a voter. Returns the obstacle,
     * or the empty string if the change was made.
     */
    public CompletableFuture<String> askToJoin(List<Answer> answers, PeerState own) {
        Optional<Answer> chosen = answers.stream()
                .filter(answer -> answer.state().filter(PeerState::admits).isPresent())
                .max(Comparator.comparing(answer -> answer.state().orElseThrow().leads()));
        if (chosen.isEmpty()) {
            return CompletableFuture.completedFuture(
                    "no voting member with --members admits others; see their pages /readyz");
        }
        return post(chosen.get().url(), JOIN_PATH, own).thenApply(Outcome::text);
    }

    /** The response to a request; the status is 0 if there was none. */
    record Outcome(int status, String text) {}

    CompletableFuture<Outcome> post(String url, String path, PeerState own) {
        // The other member asks up to three processes, and confirms its quorum.
        PeerRequest request =
                new PeerRequest(url, "POST", path, Map.of(), own.json().getBytes(UTF_8), timeout.multipliedBy(4));
        return peers.send(request)
                .handle((response, failure) -> failure == null
                        ? new Outcome(response.status(), oneLine(new String(response.body(), UTF_8)))
                        : new Outcome(0, text(failure)));
    }

    private static Answer read(String url, PeerResponse response) {
        // A proxy in front of a member that is gone has the same status as a member that starts.
        String failure = new String(response.body(), UTF_8).startsWith(EtcdError.STOPPED.text())
                ? STARTING
                : response.status() == NOT_FOUND
                        ? "it is etcd, Quoin before 1.3, or no peer port"
                        : "its response, with status " + response.status() + ", is not a member's";
        return new Answer(
                url, response.status() == OK ? PeerState.parse(response.body()) : Optional.empty(), true, failure);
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
