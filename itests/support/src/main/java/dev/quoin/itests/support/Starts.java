package dev.quoin.itests.support;

import org.jspecify.annotations.Nullable;

/**
 * Records the JVMs that Quoin's scripts start, for the counts of {@code itests/verify}. Each JVM logs the classes that it
 * loads, its main class among them, to a file named after the test class. So the JVMs of a test's shell script are counted too.
 */
public final class Starts {
    /** Where the files go. Nothing is recorded without it. */
    private static final @Nullable String DIRECTORY = System.getenv("QUOIN_TEST_STARTS");

    /** The options that measure coverage in a process. The Maven profile {@code coverage} sets them. */
    private static final @Nullable String AGENTS = System.getenv("QUOIN_TEST_AGENTS");

    private Starts() {}

    /** Call it when the command's environment is complete. {@link Program} and {@link Server} do. */
    public static ProcessBuilder counted(ProcessBuilder command) {
        if (DIRECTORY != null) {
            String option = "-Xlog:class+load:file=" + DIRECTORY + "/" + testClass() + ".%p.%t:none:filecount=0";
            append(command, "QUOIN_JAVA_OPTS", option);
            append(command, "QUOIN_TOOL_OPTS", option);
            // Any log option replaces this default of bin/etcdctl, which keeps the JVM's warnings out of its output.
            append(command, "QUOIN_ETCDCTL_OPTS", "-Xlog:disable " + option);
        }
        if (AGENTS != null) {
            append(command, "QUOIN_JAVA_OPTS", AGENTS);
            append(command, "QUOIN_TOOL_OPTS", AGENTS);
        }
        return command;
    }

    private static void append(ProcessBuilder command, String variable, String options) {
        command.environment().merge(variable, options, (others, added) -> others + " " + added);
    }

    /** The simple name of the outermost class of ours on the stack. */
    private static String testClass() {
        String name = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(type -> type.startsWith("dev.quoin."))
                        .reduce((inner, outer) -> outer))
                .orElseThrow();
        return name.replaceAll(".*\\.|\\$.*", "");
    }
}
