package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.membership.MemberIds;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Sends this package's requests to the processes at peer URLs. Any thread; nothing blocks. */
public record PeerSurvey(PeerRequests peers, Duration timeout) {

    /** Asks a voter for the next change that makes the sender a voter. */
    static final String JOIN_PATH = "/quoin/join";

    /** Asks a member whether it can connect to the URLs that the sender advertises. */
    static final String REACH_PATH = "/quoin/reach";

    static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private static final int TEXT_CHARS_MAX = 500;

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

    /** The outcome at one URL. {@code failure} says why there is no state. */
    public record Answer(String url, Kind kind, @Nullable PeerState state, String failure) {}

    /** Asks each URL for its {@link PeerState}, which has the {@link PeerState#removal} of the asking member. It never fails. */
    CompletableFuture<List<Answer>> ask(Collection<String> urls, PeerState own) {
        String path = PeerState.PATH + "?id=" + MemberIds.hex(own.id());
        String caller = own.hasData() ? own.listedUrl() : null;
        Map<String, String> headers = caller == null ? Map.of() : Map.of(Callers.HEADER, caller);
        List<CompletableFuture<Answer>> answers = urls.stream()
                .distinct()
                .map(url -> peers.send(new PeerRequest(url, "GET", path, headers, new byte[0], timeout))
                        .thenApply(response -> read(url, response))
                        .exceptionally(failure -> new Answer(url, Kind.SILENT, null, text(failure))))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Sends a request to one URL after the other until one grants it, and fails with a refusal if all that know the request refuse it. */
    CompletableFuture<Void> post(List<String> urls, String path, PeerState own) {
        CompletableFuture<Boolean> granted = CompletableFuture.completedFuture(false);
        List<String> refusals = new CopyOnWriteArrayList<>();
        for (String url : urls) {
            // The other member asks the others, confirms its quorum, and makes a change.
            PeerRequest request = new PeerRequest(
                    url, "POST", path, Map.of(), own.json(false).getBytes(UTF_8), timeout.multipliedBy(4));
            granted = granted.thenCompose(done -> done
                    ? CompletableFuture.completedFuture(true)
                    : peers.send(request).handle((response, failure) -> {
                        if (failure != null || (response.status() != OK && response.status() != NOT_FOUND)) {
                            refusals.add(failure == null ? oneLine(new String(response.body(), UTF_8)) : text(failure));
                        }
                        return failure == null && response.status() == OK;
                    }));
        }
        return granted.thenCompose(
                done -> done || refusals.isEmpty() ? CompletableFuture.allOf() : refusal(refusals.get(0)));
    }

    static CompletableFuture<Void> refusal(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }

    private static Answer read(String url, PeerResponse response) {
        PeerState state =
                response.status() == OK ? PeerState.parse(response.body()).orElse(null) : null;
        if (state != null) {
            return new Answer(url, Kind.STATE, state, "");
        } else if (response.status() == NOT_FOUND) {
            return new Answer(url, Kind.NO_STATE, null, "it is etcd, or no peer port");
        }
        // A proxy in front of a member that is gone has the same status as a member that starts.
        return new String(response.body(), UTF_8).startsWith(EtcdError.STOPPED.text())
                ? new Answer(url, Kind.STARTING, null, "it is starting or stopping")
                : new Answer(url, Kind.STRANGER, null, "its response " + response.status() + " is not a member's");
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
