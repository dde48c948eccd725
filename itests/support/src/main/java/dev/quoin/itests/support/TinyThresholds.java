package dev.quoin.itests.support;

import java.lang.reflect.Method;
import java.util.function.LongSupplier;

/** Makes the product draw tiny values for its {@code Threshold}s, so that small inputs reach the code for large ones. */
public final class TinyThresholds {
    private TinyThresholds() {}

    /** Sets the source of the seed for the copy of the API that a class loader has. The seed 0 selects the real values. */
    public static void drawFrom(ClassLoader loader, LongSupplier seed) {
        try {
            Method method =
                    loader.loadClass("dev.quoin.api.jvm.Threshold").getDeclaredMethod("drawFrom", LongSupplier.class);
            method.setAccessible(true);
            method.invoke(null, seed);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this build of Quoin cannot change its thresholds", e);
        }
    }
}
