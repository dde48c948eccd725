package dev.quoin.launcher.update;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.launcher.framework.ComponentProblems;
import dev.quoin.launcher.framework.NamedService;
import dev.quoin.launcher.framework.Serving;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.ServiceReference;

/**
 * Checks whether a refresh worked. The launcher only verifies that the bundle {@code operations} is back; that bundle
 * then compares the framework with the baseline that it recorded before.
 */
final class Verification {
    private static final String OPERATIONS = "dev.quoin.api.operations.Operations";
    private static final String CHECK = "(quoin.role=" + ServiceRoles.UPDATE_CHECK + ")";

    private final BundleContext context;
    private final Serving serving;
    private final Map<Object, Object> baseline = new HashMap<>();
    private final boolean served;

    /** @param served whether the member served before the refresh */
    Verification(BundleContext context, Serving serving, @Nullable Object baseline, boolean served) {
        this.context = context;
        this.serving = serving;
        this.served = served;
        if (baseline instanceof Map<?, ?> recorded) {
            this.baseline.putAll(recorded);
        }
    }

    void afterUpdate() throws BundleException {
        if (NamedService.find(context, OPERATIONS).isEmpty()) {
            throw new BundleException("dev.quoin.operations does not start: "
                    + new ComponentProblems(context).of("dev.quoin.operations"));
        }
        check(baseline);
    }

    void afterRollback() throws BundleException {
        Map<Object, Object> marked = new HashMap<>(baseline);
        marked.put("rollback", true);
        check(marked);
    }

    @SuppressWarnings("unchecked") // the filter says what the service's parameters are
    private void check(Map<Object, Object> argument) throws BundleException {
        ServiceReference<?> reference =
                NamedService.find(context, BiFunction.class.getName(), CHECK).orElse(null);
        if (reference == null) {
            // A rollback has not brought the bundle operations back, which is no reason to end a member that serves.
            if (served) {
                serving.await();
            }
            return;
        }
        String problem;
        try {
            problem = ((BiFunction<Object, Supplier<String>, String>) context.getService(reference))
                    .apply(argument, serving::failure);
        } catch (RuntimeException | LinkageError e) {
            throw new BundleException("dev.quoin.operations does not work: " + e, e);
        } finally {
            context.ungetService(reference);
        }
        if (!problem.isEmpty()) {
            throw new BundleException(problem);
        }
    }
}
