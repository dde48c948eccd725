package dev.quoin.server.config;

import dev.quoin.api.backlog.RequestBacklog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The backlog of the endpoint, which comes and goes while the member runs. Without an endpoint, no request waits. */
public final class BoundBacklog {

    /** The backlog of a registered endpoint. Those of one registration are equal. */
    public record Registered(LazyService<RequestBacklog> service) implements RequestBacklog {
        @Override
        public CompletionStage<Void> whenRead() {
            return service.ask(RequestBacklog::whenRead, CompletableFuture.<Void>completedFuture(null));
        }
    }

    private final AtomicReference<@Nullable RequestBacklog> bound = new AtomicReference<>();

    public void bind(RequestBacklog backlog) {
        bound.set(backlog);
    }

    public void unbind(RequestBacklog backlog) {
        bound.updateAndGet(present -> backlog.equals(present) ? null : present);
    }

    /** See {@link RequestBacklog#whenRead}. */
    public CompletionStage<Void> whenRead() {
        RequestBacklog backlog = bound.get();
        return backlog == null ? CompletableFuture.completedFuture(null) : backlog.whenRead();
    }
}
