package dev.quoin.endpoint;

import dev.quoin.api.server.Member;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Reports to the launcher's fatal-error handler why the ports cannot be opened. Thread-safe. */
@Component(service = FailureReport.class)
public final class FailureReport {
    private @Nullable Consumer<String> fatal;
    /** A failure that occurred while no handler was bound; delivered when one is. */
    private @Nullable String unheard;

    @Reference(
            target = Member.FATAL_FILTER,
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindFatal(Consumer<String> next) {
        String reason;
        synchronized (this) {
            fatal = next;
            reason = unheard;
            unheard = null;
        }
        if (reason != null) {
            next.accept(reason);
        }
    }

    synchronized void unbindFatal(Consumer<String> gone) {
        if (fatal == gone) {
            fatal = null;
        }
    }

    /** Whether a handler is bound, so that a failure ends the process. */
    synchronized boolean isFatal() {
        return fatal != null;
    }

    /** Calls the handler outside the lock, because it may deactivate this component. */
    void tell(String reason) {
        Consumer<String> listener;
        synchronized (this) {
            listener = fatal;
            if (listener == null) {
                unheard = reason;
            }
        }
        if (listener != null) {
            listener.accept(reason);
        }
    }
}
