package dev.quoin.profiling;

import dev.quoin.profiling.Profile.Frame;
import dev.quoin.profiling.Profile.Measure;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** The threads and the heap at this moment. */
final class Snapshots {

    /** A row of the histogram: rank, instances, bytes, class. */
    private static final Pattern CLASS_ROW = Pattern.compile("(?m)^ *[0-9]+: +([0-9]+) +([0-9]+) +(\\S+)");

    private Snapshots() {}

    /** As {@code jcmd Thread.print} prints them. */
    static String threadDump() throws IOException {
        return diagnosticCommand("threadPrint");
    }

    static Profile threads() {
        Profile profile = new Profile(new Measure("samples", "count"), new Measure("threads", "count"), Duration.ZERO);
        for (StackTraceElement[] stack : Thread.getAllStackTraces().values()) {
            List<Frame> frames = Arrays.stream(stack)
                    .map(at -> new Frame(at.getClassName() + "." + at.getMethodName(), at.getLineNumber()))
                    .toList();
            profile.add(frames, 1, 1);
        }
        return profile;
    }

    /** As {@code jcmd GC.class_histogram} prints it. Without a collection first it includes garbage. */
    static String classHistogram(boolean collect) throws IOException {
        return diagnosticCommand("gcClassHistogram", "-all=" + !collect);
    }

    /** The histogram as a profile whose only frames are class names. */
    static Profile heap(boolean collect) throws IOException {
        Profile profile =
                new Profile(new Measure("inuse_objects", "count"), new Measure("inuse_space", "bytes"), Duration.ZERO);
        Matcher row = CLASS_ROW.matcher(classHistogram(collect));
        while (row.find()) {
            profile.add(
                    List.of(new Frame(row.group(3), 0)), Long.parseLong(row.group(1)), Long.parseLong(row.group(2)));
        }
        return profile;
    }

    private static String diagnosticCommand(String name, String... arguments) throws IOException {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            name,
                            new Object[] {arguments},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IOException("this JVM has no diagnostic command " + name + ": " + e, e);
        }
    }
}
