package dev.quoin.server.service.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.archive.LogPoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogReadsTest {

    @ParameterizedTest
    @CsvSource({
        // The reader's term and request; the member's; whether it still has that entry.
        "2, 7, 2, 7, true, false",
        "2, 7, 2, 8, true, true",
        "2, 7, 3, 7, true, true",
        "2, 7, 2, 0, true, true",
        "2, 7, 2, 0, false, false",
        "2, 7, 0, 0, false, false",
        "0, 0, 2, 7, true, false"
    })
    void entryWithoutARequestIsNotTheReadersRequest(
            long knownTerm, long knownId, long term, long id, boolean held, boolean differs) {
        assertThat(LogReads.differ(point(knownTerm, knownId), point(term, id), held))
                .isEqualTo(differs);
    }

    private static LogPoint point(long term, long id) {
        return LogPoint.newBuilder().setTerm(term).setRequestId(id).build();
    }
}
