package dev.quoin.lib.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EarlyTracesTest {
    @Test
    void namesTheOneClassThatKeepsAnExceptionOfItsInitializer() throws Exception {
        List<Class<?>> kept = Arrays.stream(Class.forName(EarlyTraces.KEEPS_ONE).getDeclaredFields())
                .<Class<?>>map(field -> field.getType())
                .filter(Throwable.class::isAssignableFrom)
                .toList();
        assertThat(kept).containsExactly(RuntimeException.class);
    }

    /** gRPC would ignore a property that it has renamed. It reads the property once, so the test needs its own class loader. */
    @Test
    void turnsOffTheTracesOfChannels() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(new File(entry).toURI().toURL());
        }
        try (var loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Class<?> context = loader.loadClass("org.osgi.framework.BundleContext");
            Object bundleOne = answering(loader.loadClass("org.osgi.framework.Bundle"), 1L);
            Class<?> activator = loader.loadClass(EarlyTraces.class.getName());

            activator
                    .getMethod("start", context)
                    .invoke(activator.getConstructor().newInstance(), answering(context, bundleOne));

            Field tracking = loader.loadClass(EarlyTraces.KEEPS_ONE).getDeclaredField("ENABLE_ALLOCATION_TRACKING");
            tracking.setAccessible(true);
            assertThat(tracking.getBoolean(null)).isFalse();
        }
    }

    private static Object answering(Class<?> type, Object answer) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> answer);
    }
}
