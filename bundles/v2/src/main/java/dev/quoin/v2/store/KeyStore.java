package dev.quoin.v2.store;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the nodes of the v2 API. No method blocks. Futures fail with {@code V2Exception} if the operation is refused,
 * {@code MemberException} if the member could not run it, and {@code HttpError} past a limit.
 */
public interface KeyStore {

    /** The directory of users and roles. */
    String ACCOUNTS = "/2";

    /** Runs a GET, PUT, POST or DELETE. */
    CompletableFuture<V2Event> execute(Request request);

    /** As {@link #execute}, but a large listing may leave its values to be read while it is sent. */
    default CompletableFuture<Result> begin(Request request) {
        return execute(request).thenApply(event -> new Result(event, null));
    }

    /**
     * The outcome of a request.
     *
     * @param values those of the event's files, which have empty ones; null if the event is complete
     */
    record Result(V2Event event, @Nullable Values values) {}

    /** The values of a listing's files, depth first. One thread at a time. */
    interface Values {
        /** Whether any are left. */
        boolean hasNext();

        /** Reads at least one more. Those before it must have been sent, since they share their memory. */
        CompletableFuture<List<String>> next();
    }

    /** The value of a key as this member has it. */
    CompletableFuture<Optional<String>> value(String path);

    /** Fails if a watch's index is too old, for a store that cannot tell so at once in {@link #watch}. */
    default CompletableFuture<Void> checkHistory(Request request) {
        return CompletableFuture.allOf();
    }

    /**
     * Waits for changes. The watch must not be cancelled from within a call of the watcher.
     *
     * @param accountsChanged runs after a change below {@link #ACCOUNTS}, before the watcher gets a later event; must not block
     */
    V2Watch watch(Request request, V2Watcher watcher, Runnable accountsChanged) throws V2Exception, MemberException;
}
