package dev.quoin.server;

import dev.quoin.api.server.Member;
import dev.quoin.api.server.Ready;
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
 * What the framework hears of a member's runs: that one serves, and why one ended or could not begin. A launcher then ends the
 * process, while a container goes on. Any thread.
 */
final class FrameworkNotifier {

    private static final Logger LOG = LoggerFactory.getLogger(FrameworkNotifier.class);

    private final BundleContext context;

    /** Why the last run could not begin. In a container there is one every few seconds, and the log tells each cause once. */
    private String refusal = "";

    FrameworkNotifier(BundleContext context) {
        this.context = context;
    }

    /** The member serves, until what is returned is run. */
    Runnable serves(ServiceFactory<Ready> ready) {
        ServiceRegistration<Ready> registration = context.registerService(Ready.class, ready, null);
        return () -> unregister(registration);
    }

    private static void unregister(ServiceRegistration<Ready> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            // The framework has taken it away already, with the bundle.
            LOG.debug("already unregistered", e);
        }
    }

    synchronized void opened() {
        refusal = "";
    }

    /** @param closing whether nobody waits for this run any more */
    void notOpened(Throwable failure, boolean closing) {
        String reason = failure instanceof LinkageError ? failure.toString() : String.valueOf(failure.getMessage());
        if (isNew(reason)) {
            LOG.atError().setCause(failure).log("failed to start the member: " + reason);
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

    /** The member cannot go on. */
    void failed(String why) {
        tell(Member.FATAL_FILTER, why);
    }

    /** The member had to end: its cluster goes on without it. */
    void retired(String why) {
        tell(Member.RETIRED_FILTER, why);
    }

    @SuppressWarnings({"rawtypes", "unchecked"}) // a service's type parameter is not known to the framework
    private void tell(String filter, String why) {
        try {
            Collection<ServiceReference<Consumer>> references = context.getServiceReferences(Consumer.class, filter);
            for (ServiceReference<Consumer> reference : references) {
                Consumer<String> listener = context.getService(reference);
                if (listener != null) {
                    listener.accept(why);
                }
            }
        } catch (InvalidSyntaxException | IllegalStateException e) {
            throw new IllegalStateException("cannot notify the launcher: " + why, e);
        }
    }
}
