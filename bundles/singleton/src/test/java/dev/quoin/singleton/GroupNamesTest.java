package dev.quoin.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GroupNamesTest {
    @Test
    void keepsEachValidNameOnce() {
        assertThat(GroupNames.valid(new String[] {" a, b/c ,a,", "d.e", "f g", "*", "x".repeat(129)}))
                .containsExactly("a", "d.e");
        assertThat(GroupNames.valid(null)).isEmpty();
    }

    @Test
    void limitsTheNumberOfGroups() {
        String[] many = IntStream.range(0, 100).mapToObj(i -> "g" + i).toArray(String[]::new);
        assertThat(GroupNames.valid(many)).hasSize(GroupNames.GROUPS_MAX);
    }
}
