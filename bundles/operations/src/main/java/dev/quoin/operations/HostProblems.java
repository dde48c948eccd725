package dev.quoin.operations;

import dev.quoin.api.status.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The problems of the bundle {@code karaf}. It imports nothing of Quoin, so its service is a {@link Supplier} of a list. */
final class HostProblems {
    private HostProblems() {}

    static List<Problem> read(BundleContext context) {
        ServiceReference<?>[] references;
        try {
            references = context.getServiceReferences(Supplier.class.getName(), "(quoin.role=host-problems)");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        List<Problem> problems = new ArrayList<>();
        for (ServiceReference<?> reference : references == null ? new ServiceReference<?>[0] : references) {
            if (context.getService(reference) instanceof Supplier<?> source && source.get() instanceof List<?> lines) {
                lines.forEach(line -> problems.add(Problem.Code.HOST.with(String.valueOf(line))));
            }
            context.ungetService(reference);
        }
        return problems;
    }
}
