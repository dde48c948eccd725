package dev.quoin.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WindowsArgumentsTest {
    @Test
    void splitsAsTheCRuntimeDoes() {
        assertThat(WindowsArguments.split(" \t")).isEmpty();
        assertThat(WindowsArguments.split(" get  \"\"\t* ")).containsExactly("get", "", "*");
        assertThat(WindowsArguments.split("--dir=\"C:\\a b\\\\\" \\\\host\\"))
                .containsExactly("--dir=C:\\a b\\", "\\\\host\\");
        assertThat(WindowsArguments.split("a\\\\\\\"b c")).containsExactly("a\\\"b", "c");
        assertThat(WindowsArguments.split("\"say \"\"hi\"\"\" \"left open")).containsExactly("say \"hi\"", "left open");
    }

    @Test
    void everyShortArgumentSurvivesJoining() {
        List<String> all = new ArrayList<>(List.of(""));
        for (int i = 0; all.get(i).length() < 5; i++) {
            for (String next : List.of("a", " ", "\"", "\\", "\n")) {
                all.add(all.get(i) + next);
            }
        }
        assertThat(WindowsArguments.split(WindowsArguments.join(all))).isEqualTo(all);
    }
}
