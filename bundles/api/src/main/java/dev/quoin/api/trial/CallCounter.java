package dev.quoin.api.trial;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that one plugin has seen since it started, and those on which it has failed. It is thread-safe. */
public final class CallCounter {
    /** The time after which a call on an event loop is taken to hang. */
    static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int CAUSE_CHARS_MAX = 300;

    /** The role in which the member calls a plugin. */
    public enum Kind {
        FILTER,
        AUTHENTICATOR,
        ENDPOINT,
        ENGINE
    }

    private final Kind kind;
    private final String bundle;
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final Map<Thread, Long> running = new ConcurrentHashMap<>();
    private volatile String lastCause = "";
    private volatile long failedAt;

    /** Creates a counter for a plugin in the bundle of this symbolic name. */
    public CallCounter(Kind kind, String bundle) {
        this.kind = kind;
        this.bundle = bundle;
    }

    /** Returns the plugin's role. */
    public Kind kind() {
        return kind;
    }

    /** Returns the symbolic name of the plugin's bundle. */
    public String bundle() {
        return bundle;
    }

    /** Counts one request. */
    public void count() {
        requests.increment();
    }

    /** Notes that this thread runs the plugin's code until it calls {@link #leave}. */
    public void enter() {
        enterAt(System.nanoTime());
    }

    void enterAt(long nanos) {
        running.put(Thread.currentThread(), nanos);
    }

    /** Notes that the plugin's code has returned on this thread. */
    public void leave() {
        running.remove(Thread.currentThread());
    }

    /** Counts a request on which the plugin has thrown or timed out. A refusal is not a failure. */
    public void failed(String cause) {
        String masked = Secrets.mask(cause);
        lastCause = masked.substring(0, Math.min(masked.length(), CAUSE_CHARS_MAX));
        failedAt = System.nanoTime();
        failures.increment();
    }

    /** Counts an exception. Its message may quote a client's request, so only that of a missing class or method is kept. */
    public void failed(Throwable cause) {
        StackTraceElement[] frames = cause.getStackTrace();
        failed((cause instanceof LinkageError
                        ? cause.toString()
                        : cause.getClass().getName())
                + (frames.length == 0 ? "" : " at " + firstOutsideTheJdk(frames)));
    }

    /** Bundles are in no named module, and the JDK's classes are. */
    private static StackTraceElement firstOutsideTheJdk(StackTraceElement[] frames) {
        for (StackTraceElement frame : frames) {
            if (frame.getModuleName() == null) {
                return frame;
            }
        }
        return frames[0];
    }

    /** Returns the number of requests. */
    public long requests() {
        return requests.sum();
    }

    /** Returns the number of failures. */
    public long failures() {
        return failures.sum();
    }

    /** Returns the cause of the last failure, or the empty string. */
    public String lastCause() {
        return lastCause;
    }

    /** Returns whether a call that began before this value of {@link System#nanoTime} is still running. */
    public boolean runsSince(long nanos) {
        return running.values().stream().anyMatch(began -> began - nanos < 0);
    }

    /** Returns whether the plugin blocks an event loop. Plugins of the other kinds have time limits of their own. */
    public boolean blocksEventLoop() {
        return kind == Kind.ENDPOINT && runsSince(System.nanoTime() - HUNG_NANOS);
    }

    /** Describes a blocked event loop, or a failure in the last five minutes. Otherwise it returns the empty string. */
    public String problem() {
        String subject = "the " + kind.name().toLowerCase(Locale.ROOT) + " of " + bundle;
        if (blocksEventLoop()) {
            return subject + " does not return from a request, and its thread cannot be ended; restart the member";
        }
        return failures() > 0 && System.nanoTime() - failedAt < RECENT_NANOS
                ? subject + " failed on a request: " + lastCause
                : "";
    }
}
