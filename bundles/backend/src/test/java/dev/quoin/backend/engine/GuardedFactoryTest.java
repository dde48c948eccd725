package dev.quoin.backend.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.itests.support.CarelessException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Goes through all methods of the contract, so that a method which is added to it cannot be forgotten. */
class GuardedFactoryTest {

    private static final Set<Class<?>> WRAPPED = Set.of(
            Backend.class,
            BackendSnapshot.class,
            BackendSnapshot.Cursor.class,
            BackendSnapshot.Lengths.class,
            StoreFiles.class);

    /** These do not reach the engine: the member has their results already, or implements them itself. */
    private static final Set<String> NOT_FORWARDED =
            Set.of("name", "durable", "fileFormat", "keyBytesMax", "format", "size", "throttle");

    private final Set<Class<?>> checked = new HashSet<>();
    private String failing = "";

    @Test
    void noMethodLetsAnUndeclaredOrUnprintableExceptionThrough() throws Exception {
        check(BackendFactory.class, new GuardedFactory((BackendFactory) engine(BackendFactory.class)));
        assertThat(checked).containsAll(WRAPPED);
    }

    private void check(Class<?> type, Object guarded) throws Exception {
        checked.add(type);
        for (Method method : type.getMethods()) {
            Object[] arguments = Stream.of(method.getParameterTypes())
                    .map(GuardedFactoryTest::zero)
                    .toArray();
            failing = method.getName();
            if (NOT_FORWARDED.contains(failing)) {
                method.invoke(guarded, arguments);
            } else {
                assertThatThrownBy(() -> method.invoke(guarded, arguments), "%s", method)
                        .cause()
                        .isInstanceOf(
                                method.getExceptionTypes().length > 0
                                        ? EngineFaultException.class
                                        : UncheckedIOException.class)
                        .hasStackTraceContaining("cannot be printed");
            }
            failing = "";
            if (WRAPPED.contains(method.getReturnType())) {
                check(method.getReturnType(), method.invoke(guarded, arguments));
            }
        }
    }

    private Object engine(Class<?> type) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (method.getName().equals(failing)) {
                CarelessException.raise();
            }
            return WRAPPED.contains(method.getReturnType())
                    ? engine(method.getReturnType())
                    : zero(method.getReturnType());
        });
    }

    private static Object zero(Class<?> type) {
        return Map.of(boolean.class, false, int.class, 0, long.class, 0L, String.class, "engine")
                .get(type);
    }
}
