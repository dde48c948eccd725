package dev.quoin.ctl.quoin;

import java.lang.reflect.Proxy;

/** Ctrl-C as an event. The JDK's class for it is no part of the Java API, and the compiler warns of its name. */
final class Interrupts {
    private Interrupts() {}

    /** Runs {@code action} at every Ctrl-C, each time on a new thread. */
    static void handle(Runnable action) {
        handle("INT", action);
    }

    /** Handles the named signal. A test cannot use SIGINT, which is ignored if the build runs as a background job. */
    static void handle(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object handling = Proxy.newProxyInstance(
                    Interrupts.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        action.run();
                        return null;
                    });
            Object interrupt = signal.getConstructor(String.class).newInstance(name);
            signal.getMethod("handle", signal, handler).invoke(null, interrupt, handling);
        } catch (ReflectiveOperationException e) {
            // The JVM has no signals, or runs with -Xrs. Ctrl-C then ends it, which is harmless.
            return;
        }
    }
}
