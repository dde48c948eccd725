package dev.quoin.server.config;

import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * A service that is fetched only when it is asked. The member's dependencies hold each service of the endpoint in this way. The endpoint
 * refers to the member's pages, and two threads that activate a cycle of components from different ends wait for each other for ever.
 */
public record LazyService<S>(BundleContext context, ServiceReference<S> reference) {

    /** Returns the service's answer, or {@code absent} if the service or this bundle is gone. */
    <R> R ask(Function<S, R> question, R absent) {
        try {
            S service = context.getService(reference);
            try {
                return service == null ? absent : question.apply(service);
            } finally {
                context.ungetService(reference);
            }
        } catch (IllegalStateException stopped) {
            return absent;
        }
    }
}
