package dev.quoin.ctl.etcdutl;

import java.io.PrintWriter;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One line on a terminal that shows how far a command is. */
public final class Progress {
    private static final long INTERVAL_NANOS = 100_000_000;
    private static final long DELAY_NANOS = 2_000_000_000;
    private static final int WIDTH = 30;
    private static final String ERASE = "\r\033[K";

    private final @Nullable PrintWriter terminal;
    private long shownAt;
    private boolean shown;
    private long showFrom = System.nanoTime();

    public Progress(@Nullable PrintWriter terminal) {
        this.terminal = terminal;
    }

    static Progress hidden() {
        return new Progress(null);
    }

    /**
     * Begins a step; the returned consumer takes its progress.
     *
     * @param total 0 where it is not known: then a count is shown in place of a bar
     */
    public LongConsumer step(String name, long total) {
        clear();
        show(name, 0, total);
        return done -> show(name, done, total);
    }

    /** Shows nothing unless the work takes long: scripts read a result from a terminal too, as with {@code ssh -t}. */
    synchronized void delay() {
        showFrom = System.nanoTime() + DELAY_NANOS;
    }

    public synchronized void clear() {
        if (terminal != null && shown) {
            terminal.append(ERASE).flush();
        }
        shown = false;
    }

    private synchronized void show(String name, long done, long total) {
        if (terminal == null || System.nanoTime() - (shown ? shownAt + INTERVAL_NANOS : showFrom) < 0) {
            return;
        }
        String amount = done == 0 ? "" : Long.toString(done);
        if (total > 0) {
            int percent = (int) Math.min(100, done * 100 / total);
            int filled = percent * WIDTH / 100;
            amount = "[" + "#".repeat(filled) + " ".repeat(WIDTH - filled) + "] " + percent + " %";
        }
        terminal.append(ERASE + name + " " + amount).flush();
        shownAt = System.nanoTime();
        shown = true;
    }
}
