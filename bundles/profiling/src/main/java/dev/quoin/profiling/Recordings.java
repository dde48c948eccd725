package dev.quoin.profiling;

import dev.quoin.profiling.Profile.Frame;
import dev.quoin.profiling.Profile.Measure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordingFile;

/**
 * Profiles that Flight Recorder takes over a period. Only the events named here are recorded: its stock settings would add
 * the environment and the command line, which may hold secrets.
 */
final class Recordings {

    private static final String CPU = "jdk.ExecutionSample";
    private static final String ALLOCATION = "jdk.ObjectAllocationSample";
    private static final String MONITOR = "jdk.JavaMonitorEnter";
    private static final String PARK = "jdk.ThreadPark";
    private static final List<String> TRACED = List.of(
            CPU,
            ALLOCATION,
            MONITOR,
            PARK,
            "jdk.GarbageCollection",
            "jdk.GCPhasePause",
            "jdk.FileForce",
            "jdk.FileWrite");

    private static final Duration SAMPLE_PERIOD = Duration.ofMillis(10);

    /** Shorter waits are not recorded. */
    private static final Duration WAIT_MIN = Duration.ofMillis(1);

    /** A recording that grows beyond this loses its oldest part. */
    private static final long RECORDING_BYTES_MAX = 32L << 20;

    private final Duration duration;
    private final CountDownLatch cancelled;

    /** @param cancelled ends the recording early */
    Recordings(Duration duration, CountDownLatch cancelled) {
        this.duration = duration;
        this.cancelled = cancelled;
    }

    Profile cpu() throws IOException, InterruptedException {
        return profile(CPU, "samples", new Measure("cpu", "nanoseconds"), event -> SAMPLE_PERIOD.toNanos());
    }

    Profile allocations() throws IOException, InterruptedException {
        return profile(ALLOCATION, "samples", new Measure("alloc_space", "bytes"), event -> event.getLong("weight"));
    }

    Profile monitorWaits() throws IOException, InterruptedException {
        return waits(MONITOR);
    }

    Profile parks() throws IOException, InterruptedException {
        return waits(PARK);
    }

    /** The recording itself, for JDK Mission Control or the {@code jfr} command. */
    byte[] trace() throws IOException, InterruptedException {
        Path file = Files.createTempFile("quoin-profile", ".jfr");
        try {
            capture(TRACED, file);
            return Files.readAllBytes(file);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private Profile waits(String event) throws IOException, InterruptedException {
        return profile(
                event,
                "contentions",
                new Measure("delay", "nanoseconds"),
                wait -> wait.getDuration().toNanos());
    }

    private Profile profile(String name, String counted, Measure measured, ToLongFunction<RecordedEvent> amount)
            throws IOException, InterruptedException {
        Profile profile = new Profile(new Measure(counted, "count"), measured, duration);
        Path file = Files.createTempFile("quoin-profile", ".jfr");
        try {
            capture(List.of(name), file);
            try (RecordingFile events = new RecordingFile(file)) {
                while (events.hasMoreEvents()) {
                    RecordedEvent event = events.readEvent();
                    RecordedStackTrace stack = event.getStackTrace();
                    // Another recording in this JVM adds its own events.
                    if (stack != null && event.getEventType().getName().equals(name)) {
                        profile.add(frames(stack), 1, amount.applyAsLong(event));
                    }
                }
            }
        } finally {
            Files.deleteIfExists(file);
        }
        return profile;
    }

    private void capture(List<String> events, Path file) throws IOException, InterruptedException {
        try (Recording recording = new Recording()) {
            for (String event : events) {
                recording
                        .enable(event)
                        .withStackTrace()
                        .withPeriod(SAMPLE_PERIOD)
                        .withThreshold(WAIT_MIN)
                        .with("throttle", "300/s");
            }
            recording.setMaxSize(RECORDING_BYTES_MAX);
            recording.start();
            if (cancelled.await(duration.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new InterruptedException("the client has gone");
            }
            recording.stop();
            recording.dump(file);
        }
    }

    private static List<Frame> frames(RecordedStackTrace stack) {
        return stack.getFrames().stream()
                .map(frame -> new Frame(
                        frame.getMethod().getType().getName() + "."
                                + frame.getMethod().getName(),
                        frame.getLineNumber()))
                .toList();
    }
}
