package dev.quoin.endpoint;

import dev.quoin.api.server.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Reports to the fatal-error handlers, the launcher's and that of {@code operations}, why the ports cannot be opened. Thread-safe. */
@Component(service = FailureReport.class)
public final class FailureReport {
    private final List<Consumer<String>> handlers = new ArrayList<>();
    /** A failure that occurred while no handler was bound; delivered when one is. */
    private @Nullable String unheard;

    @Reference(
            target = Member.FATAL_FILTER,
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindFatal(Consumer<String> next) {
        String reason;
        synchronized (this) {
            handlers.add(next);
            reason = unheard;
            unheard = null;
        }
        if (reason != null) {
            next.accept(reason);
        }
    }

    synchronized void unbindFatal(Consumer<String> gone) {
        handlers.remove(gone);
    }

    /** Whether a handler is bound, so that a failure ends the process. */
    synchronized boolean isFatal() {
        return !handlers.isEmpty();
    }

    /** Calls the handlers outside the lock, because one may deactivate this component. */
    void tell(String reason) {
        List<Consumer<String>> listeners;
        synchronized (this) {
            listeners = List.copyOf(handlers);
            if (listeners.isEmpty()) {
                unheard = reason;
            }
        }
        listeners.forEach(listener -> listener.accept(reason));
    }
}
