package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnpublishedNamesTest {
    private static final Optional<String> PROBLEM = Optional.of("no quorum");

    private String published = "";
    private final UnpublishedNames names =
            new UnpublishedNames(List.of("a"), List.of("a", "b", "c"), name -> published.contains(name));

    @ParameterizedTest
    @CsvSource({"abc, false", "ab, false", "a, true", "bc, true"})
    void aCopyIsReadyWithoutItsMemberOnlyWhileNamesAreMissingForItsVote(String resolving, boolean ready) {
        published = resolving;
        assertThat(names.unlessExcused(PROBLEM).isEmpty()).isEqualTo(ready);
    }

    @Test
    void itStaysReadyUntilItsMemberHasVoted() {
        assertThat(names.unlessExcused(PROBLEM)).isEmpty();
        published = "abc";
        assertThat(names.unlessExcused(PROBLEM)).isEmpty();
        assertThat(names.unlessExcused(Optional.empty())).isEmpty();
        assertThat(names.unlessExcused(PROBLEM)).isEqualTo(PROBLEM);
    }
}
