package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.MoveProgress.Step;
import org.junit.jupiter.api.Test;

final class ProgressReportTest {
    @Test
    void aListenerThatThrowsDoesNotEndTheMigration() {
        ProgressReport report = new ProgressReport(progress -> {
            throw new NoClassDefFoundError("gone");
        });
        report.copying(1);
        report.step(Step.DONE);
        assertThat(report.latest().step()).isEqualTo(Step.DONE);
    }
}
