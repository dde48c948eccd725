package dev.quoin.ctl.quoin;

import dev.quoin.rpc.admin.CancelRequest;
import dev.quoin.shell.commands.Connection;
import dev.quoin.shell.commands.ProgressView;
import io.grpc.StatusRuntimeException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * On Ctrl-C, asks whether to cancel the operation. A second Ctrl-C at the question ends this command and leaves the
 * operation running; so does the first one if there is no terminal.
 */
final class CancelQuestion {
    private static final String QUESTION = "Press Ctrl-C again to detach and leave the operation"
            + " running.\nCancel it? The store will be unchanged. [y/N] ";

    /** As a shell has it for a process that SIGINT ended. */
    private static final int EXIT_INTERRUPTED = 130;

    private final Supplier<Connection> member;
    private final boolean terminal;
    private final ProgressView view;
    private final BufferedReader answers =
            new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));

    private CancelQuestion(Supplier<Connection> member, ProgressView view, boolean terminal) {
        this.member = member;
        this.terminal = terminal;
        this.view = view;
    }

    static void onInterrupt(Supplier<Connection> member, ProgressView view, boolean terminal) {
        Interrupts.handle(new CancelQuestion(member, view, terminal)::interrupted);
    }

    private void interrupted() {
        if (!terminal || !view.ask(QUESTION)) {
            System.err.println("\nThe operation continues; 'quoin follow' shows it, 'quoin cancel' cancels it.");
            System.exit(EXIT_INTERRUPTED);
        }
        try {
            if (isYes()) {
                cancel();
            }
        } catch (IOException | StatusRuntimeException e) {
            view.say("cannot cancel: " + e.getMessage());
        }
    }

    private boolean isYes() throws IOException {
        try {
            String answer = answers.readLine();
            return answer != null && answer.strip().toLowerCase(Locale.ROOT).startsWith("y");
        } finally {
            view.answered();
        }
    }

    private void cancel() {
        view.say("Canceling...");
        try (Connection connection = member.get()) {
            if (!connection
                    .questions()
                    .cancel(CancelRequest.getDefaultInstance())
                    .getCancelled()) {
                view.say("Too late to cancel: the operation is being committed.");
            }
        }
    }
}
