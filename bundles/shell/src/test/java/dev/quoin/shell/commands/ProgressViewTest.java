package dev.quoin.shell.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.admin.OperationEvent;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class ProgressViewTest {
    private static final OperationEvent HALF = OperationEvent.newBuilder()
            .setStep("copies")
            .setKeys(500)
            .setKeysTotal(1000)
            .setBytes(2048)
            .setBytesPerSecond(1024)
            .setMillisLeft(2000)
            .build();
    private static final OperationEvent END = OperationEvent.newBuilder()
            .setOperation("switch to memory")
            .setStep("done")
            .setOutcome(OperationEvent.Outcome.DONE)
            .setElapsedMillis(30)
            .build();
    private static final String HALF_SHOWN =
            unwrapped("[##########          ] 50 %, 2.0 s left  copies  2.0 KiB, 1.0 KiB/s");
    private static final String END_SHOWN = "switch to memory: done (30 ms)\n";

    private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
    private final ProgressView view = view(true);

    @Test
    void aBarStaysInItsLineHoweverNarrowTheTerminal() {
        view.show(HALF);
        view.show(HALF);
        view.show(END);
        assertThat(shown()).isEqualTo(HALF_SHOWN + HALF_SHOWN + "\n" + END_SHOWN);
    }

    @Test
    void aCheckpointHasNoBarBecauseItsKeysAreNotKnown() {
        view.show(HALF.toBuilder().clearKeys().clearKeysTotal().build());
        assertThat(shown()).isEqualTo(unwrapped("copies, 2.0 s left  2.0 KiB, 1.0 KiB/s"));
    }

    @Test
    void withoutATerminalEveryStepIsALine() {
        ProgressView lines = view(false);
        lines.show(HALF);
        lines.show(HALF);
        lines.show(END);
        assertThat(shown()).isEqualTo("  copies\n" + END_SHOWN);
    }

    @Test
    void aBarRestsWhileAQuestionIsOpenAndGoesOnWhenItIsAnswered() {
        view.show(HALF);
        assertThat(view.ask("Give it up? ")).isTrue();
        view.show(HALF);
        view.show(HALF);
        assertThat(view.ask("Give it up? ")).isFalse();
        assertThat(shown()).isEqualTo(HALF_SHOWN + "\nGive it up? ");
        view.answered();
        assertThat(shown()).isEqualTo(HALF_SHOWN + "\nGive it up? " + HALF_SHOWN);
    }

    @Test
    void theEndIsToldThoughAQuestionIsOpen() {
        view.ask("Give it up? ");
        view.show(HALF);
        view.show(END);
        assertThat(shown()).isEqualTo("Give it up? \n" + END_SHOWN);
    }

    private ProgressView view(boolean terminal) {
        return new ProgressView(new PrintStream(shown, true, StandardCharsets.UTF_8), terminal, false);
    }

    private String shown() {
        return shown.toString(StandardCharsets.UTF_8);
    }

    /** From the line's start, with wrapping switched off; what stood behind it is erased, and wrapping switched on again. */
    private static String unwrapped(String line) {
        return "\r\u001b[?7l" + line + "\u001b[K\u001b[?7h";
    }
}
