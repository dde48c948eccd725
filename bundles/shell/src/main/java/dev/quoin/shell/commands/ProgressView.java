package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.OperationEvent;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Shows the steps of an operation: lines, and where something is copied a bar that stays in its line on a terminal. While a
 * question is open, only the operation's end is shown.
 */
public final class ProgressView {
    /** DECAWM: without it the terminal cuts what is wider than itself, and only it knows its width after every change. */
    private static final String WRAP_OFF = "\u001b[?7l";

    private static final String WRAP_ON = "\u001b[?7h";
    private static final String ERASE_REST = "\u001b[K";

    private final PrintStream out;
    private final boolean terminal;
    private final boolean json;
    /** The step that was shown last; the one before the first is empty. */
    private String last = "";

    /** Whether the cursor stands behind a bar or a question. */
    private boolean lineOpen;

    private boolean asking;
    /** The latest event that came while a question was open. */
    private @Nullable OperationEvent held;

    public ProgressView(PrintStream out, boolean terminal, boolean json) {
        this.out = out;
        this.terminal = terminal;
        this.json = json;
    }

    synchronized void show(OperationEvent event) {
        boolean underWay = event.getOutcome() == OperationEvent.Outcome.UNDER_WAY;
        if (asking && underWay) {
            held = event;
            return;
        }
        if (json) {
            say(MessageJson.of(event));
            return;
        }
        boolean measured = event.getKeysTotal() > 0 || event.getBytes() > 0;
        if (measured && terminal && underWay) {
            out.print("\r" + WRAP_OFF + ProgressBar.of(event) + ERASE_REST + WRAP_ON);
            out.flush();
            lineOpen = true;
            return;
        }
        if (!underWay) {
            say(event.getOperation() + ": " + event.getStep() + " (" + Sizes.millis(event.getElapsedMillis()) + ")");
        } else if (!event.getStep().equals(last)) {
            say("  " + event.getStep());
        }
        last = event.getStep();
    }

    /** Prints a remark between the steps. JSON output has only events, so it leaves remarks out. */
    void remark(String text) {
        if (!json) {
            say("  " + text);
        }
    }

    /** Writes a line of its own. */
    public synchronized void say(String line) {
        endLine();
        out.println(line);
        out.flush();
    }

    /** Leaves the question alone in the last line until it is {@link #answered}. Returns false where one is open already. */
    public synchronized boolean ask(String question) {
        if (asking) {
            return false;
        }
        endLine();
        out.print(question);
        out.flush();
        lineOpen = true;
        asking = true;
        return true;
    }

    /** The Enter of the answer has ended the question's line. */
    public synchronized void answered() {
        lineOpen = false;
        asking = false;
        OperationEvent latest = held;
        held = null;
        if (latest != null) {
            show(latest);
        }
    }

    private void endLine() {
        if (lineOpen) {
            out.println();
            lineOpen = false;
        }
    }
}
