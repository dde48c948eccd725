package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The way to a production cluster stays short. {@code ProductionTest} in {@code itests/hosts} runs its commands. */
final class ProductionPageTest {
    private static final int WORDS_MAX = 1_500;

    /** As {@code wc -w} counts them. */
    private static final Pattern WORD = Pattern.compile("\\S+");

    @Test
    void hasAtMost1500Words() throws IOException {
        String page = Files.readString(BuiltBundle.ROOT.resolve("distribution/docs/production.md"));
        assertThat(WORD.matcher(page).results().count())
                .as("words; mend the product where a step needs much explaining")
                .isBetween(1L, (long) WORDS_MAX);
    }
}
