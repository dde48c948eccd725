package dev.quoin.itests.support;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/** Runs a {@link Seeded} method. All its seeds are one test in the report, however many fit into the time. */
final class SeededExtension implements ParameterResolver, InvocationInterceptor {

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getIndex() == 0 && parameter.getParameter().getType() == long.class;
    }

    /** A placeholder, which {@link #interceptTestMethod} replaces. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return 0L;
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context) {
        invocation.skip();
        Method method = call.getExecutable();
        Seeded seeded = method.getAnnotation(Seeded.class);
        SeedSeries series = Seeds.timed(seeded.count()).after(seeded.regressions());
        for (long seed : seeded.fixedByDefault() ? series.fixedByDefault() : series) {
            Object[] arguments = call.getArguments().toArray();
            arguments[0] = seed;
            try {
                assertTimeoutPreemptively(Await.LIMIT, () -> {
                    ReflectionSupport.invokeMethod(method, context.getRequiredTestInstance(), arguments);
                });
            } catch (TestAbortedException e) {
                throw e;
            } catch (Exception | Error e) {
                throw new AssertionError(
                        "replay with -Dtest='%s#%s' -Dseed=%d: %s"
                                .formatted(call.getTargetClass().getSimpleName(), method.getName(), seed, e),
                        e);
            }
        }
    }
}
