package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import java.util.Map;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** While registered, passes a member's fatal error to the running operation, so that the launcher does not exit. */
final class FailureHandler {
    private final ServiceRegistration<?> registration;
    private boolean ended;

    private FailureHandler(ServiceRegistration<?> registration) {
        this.registration = registration;
    }

    static FailureHandler begin(BundleContext context, Readiness readiness) {
        Predicate<String> taker = reason -> {
            readiness.failed(reason);
            return true;
        };
        readiness.expect();
        return new FailureHandler(context.registerService(
                Predicate.class.getName(),
                taker,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.FATAL_IN_OPERATION))));
    }

    void end() {
        if (!ended) {
            ended = true;
            registration.unregister();
        }
    }
}
