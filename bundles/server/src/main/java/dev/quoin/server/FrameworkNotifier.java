package dev.quoin.server;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.Ready;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import java.util.Collection;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers {@link Ready} while the member serves, and reports why a run ended or could not start. The launcher then ends the
 * process; a container goes on. Any thread.
 */
final class FrameworkNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(FrameworkNotifier.class);

    private final BundleContext context;

    /** Why the last start failed. A container retries every few seconds, and a repeated reason is not logged again. */
    private String refusal = "";

    FrameworkNotifier(BundleContext context) {
        this.context = context;
    }

    /** Registers {@link Ready}, and returns the task that unregisters it. */
    Runnable serves(ServiceFactory<Ready> ready) {
        ServiceRegistration<Ready> registration = context.registerService(Ready.class, ready, null);
        return () -> unregister(registration);
    }

    private static void unregister(ServiceRegistration<Ready> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            // The framework unregistered it when the bundle stopped.
            LOG.debug("already unregistered", e);
        }
    }

    synchronized void opened() {
        refusal = "";
    }

    /** @param closing whether the start was canceled, so that the failure is only logged */
    void notOpened(Throwable failure, boolean closing) {
        String reason = FatalText.of(failure);
        if (isNew(reason)) {
            LOG.atError()
                    .setCause(FailureText.isComplete(failure) && !LOG.isDebugEnabled() ? null : failure)
                    .log("failed to start the member: " + reason);
        }
        if (!closing) {
            failed(reason);
        }
    }

    private synchronized boolean isNew(String reason) {
        boolean isNew = !reason.equals(refusal);
        refusal = reason;
        return isNew;
    }

    /** Reports a fatal error. */
    void failed(String why) {
        notifyListeners(Member.FATAL_FILTER, why);
    }

    /** Reports that the member was removed from its cluster, while it still runs. */
    void removed(String why) {
        notifyListeners("(" + ServiceRoles.PROPERTY + "=" + ServiceRoles.REMOVED + ")", why);
    }

    /** Reports that the member has stopped because it was removed from its cluster. */
    void retired(String why) {
        notifyListeners(Member.RETIRED_FILTER, why);
    }

    @SuppressWarnings({"rawtypes", "unchecked"}) // a service's type parameter is not known to the framework
    private void notifyListeners(String filter, String why) {
        try {
            Collection<ServiceReference<Consumer>> references = context.getServiceReferences(Consumer.class, filter);
            for (ServiceReference<Consumer> reference : references) {
                Consumer<String> listener = context.getService(reference);
                if (listener != null) {
                    SafeCaller.run(
                            () -> listener.accept(why), e -> LOG.error("a listener for the member's end failed", e));
                }
            }
        } catch (InvalidSyntaxException | IllegalStateException e) {
            throw new IllegalStateException("cannot notify the launcher: " + why, e);
        }
    }
}
