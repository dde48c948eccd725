package dev.quoin.server;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * What a member waits for while it starts, so that the order in which services appear does not matter. A condition is a
 * {@link BooleanSupplier} service with a {@code quoin.role}; a role without such a service is met.
 */
final class StartConditions {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Predicate<String> met;

    StartConditions(Predicate<String> met) {
        this.met = met;
    }

    static StartConditions of(BundleContext context) {
        return new StartConditions(role -> isMet(context, role));
    }

    boolean isMet(String role) {
        return met.test(role);
    }

    /** Returns true when the condition is met, and false if the start is no longer wanted before that. */
    boolean await(String role, BooleanSupplier wanted) {
        while (wanted.getAsBoolean()) {
            if (met.test(role)) {
                return true;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return false;
    }

    private static boolean isMet(BundleContext context, String role) {
        try {
            for (ServiceReference<BooleanSupplier> reference :
                    context.getServiceReferences(BooleanSupplier.class, "(quoin.role=" + role + ")")) {
                BooleanSupplier condition = context.getService(reference);
                boolean holds = condition != null && condition.getAsBoolean();
                context.ungetService(reference);
                if (!holds) {
                    return false;
                }
            }
            return true;
        } catch (InvalidSyntaxException e) {
            throw new IllegalArgumentException(role, e);
        } catch (IllegalStateException stopped) {
            // This bundle is stopping, which ends the wait.
            return false;
        }
    }
}
