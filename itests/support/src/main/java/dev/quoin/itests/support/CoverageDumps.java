package dev.quoin.itests.support;

import java.lang.reflect.Method;

/**
 * A Java agent that makes JaCoCo's agent write its data twice a second. JaCoCo itself writes only in a shutdown hook, but tests kill
 * their members, and a member that stops halts its JVM.
 */
public final class CoverageDumps {
    private static final long INTERVAL_MILLIS = 500;

    private CoverageDumps() {}

    /** JaCoCo's agent must come before this one on the command line. */
    public static void premain(String options) throws ReflectiveOperationException {
        Object agent =
                Class.forName("org.jacoco.agent.rt.RT").getMethod("getAgent").invoke(null);
        Method dump = Class.forName("org.jacoco.agent.rt.IAgent").getMethod("dump", boolean.class);
        Thread thread = new Thread(() -> repeat(agent, dump), "coverage-dumps");
        thread.setDaemon(true);
        thread.start();
    }

    private static void repeat(Object agent, Method dump) {
        try {
            while (true) {
                Thread.sleep(INTERVAL_MILLIS);
                // Resetting the counters keeps each dump to the classes that have run since the last one.
                dump.invoke(agent, true);
            }
        } catch (ReflectiveOperationException | InterruptedException e) {
            throw new IllegalStateException("failed to write the coverage data", e);
        }
    }
}
