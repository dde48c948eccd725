package dev.quoin.ctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClusterStatusTest {
    private static ClusterStatus of(String values, boolean differs, String problems) throws IOException {
        return ClusterStatus.parse("""
                {"members": [{"id": "1", "name": "a", "error": "", "problems": [], "notes": []},
                             {"id": "2", "name": "b", "error": "", "problems": [%s], "notes": []}],
                 "rows": [{"section": "filters", "name": "guard", "values": [%s], "differs": %s}]}
                """.formatted(problems, values, differs));
    }

    @Test
    void marksDifferencesAndEscapesControlCharacters() throws IOException {
        assertThat(of("'active', ''", true, "'one\\ntwo'").text())
                .contains("*  filters  guard  active  -\n", "1 difference,", "warning: b: one\\x0atwo\n");
    }

    @Test
    void theCheckPassesOnlyIfAllReportAndAgree() throws IOException {
        assertThat(of("'active', 'active'", false, "").isUniform()).isTrue();
        assertThat(of("'active', ''", true, "").isUniform()).isFalse();
        assertThat(of("'active', null", false, "").isUniform()).isFalse();
        assertThat(of("'active', 'active'", false, "'a problem'").isUniform()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>",
                "{}",
                "{members: [{}], rows: []}",
                "{members: [], rows: [{section: a, name: b, values: [c]}]}"
            })
    void refusesAnotherPage(String body) {
        assertThatThrownBy(() -> ClusterStatus.parse(body)).isInstanceOf(IOException.class);
    }
}
