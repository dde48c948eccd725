package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * The launcher's services, which use only JDK types. The launcher runs outside the framework, so it can continue an
 * update while this bundle restarts. A Karaf container has none of them.
 */
public final class Launcher {
    private static final String EXCHANGE = "(quoin.role=" + ServiceRoles.EXCHANGE + ")";
    private static final String FATAL = "(quoin.role=" + ServiceRoles.FATAL + ")";

    /**
     * A refresh by the launcher, in progress or finished.
     *
     * @param operation the operation's name
     * @param end completes with the result message, or exceptionally on failure
     */
    public record BundleRefresh(String operation, CompletableFuture<String> end) {}

    private final BundleContext context;

    public Launcher(BundleContext context) {
        this.context = context;
    }

    /** Starts to replace a bundle and refresh its importers. Empty if there is no launcher. */
    Optional<CompletableFuture<String>> exchange(Map<String, Object> request) {
        Function<Map<String, Object>, CompletableFuture<String>> offered = service(Function.class, EXCHANGE);
        return offered == null ? Optional.empty() : Optional.of(offered.apply(request));
    }

    /** The launcher's most recent refresh. */
    public Optional<BundleRefresh> latest() {
        Supplier<Map<String, Object>> offered = service(Supplier.class, EXCHANGE);
        Map<String, Object> latest = offered == null ? Map.of() : offered.get();
        if (latest.get("operation") instanceof String operation
                && latest.get("end") instanceof CompletableFuture<?> end) {
            return Optional.of(new BundleRefresh(operation, end.thenApply(String::valueOf)));
        }
        return Optional.empty();
    }

    /** Reports a fatal error, on which the launcher, if there is one, ends the process. */
    void giveUp(String reason) {
        Consumer<String> taker = service(Consumer.class, FATAL);
        if (taker != null) {
            taker.accept(reason);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // the filter says what the service's parameters are
    private <T> @Nullable T service(Class<? super T> type, String filter) {
        try {
            Collection<? extends ServiceReference<?>> references = context.getServiceReferences(type, filter);
            for (ServiceReference<?> reference : references) {
                return (T) context.getService(reference);
            }
            return null;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
