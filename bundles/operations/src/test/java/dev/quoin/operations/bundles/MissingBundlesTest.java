package dev.quoin.operations.bundles;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MissingBundlesTest {
    private List<String> found = List.of();
    private String failure = "";
    private boolean stopping;
    private Runnable duringSearch = () -> {};
    private final MissingBundles missing = new MissingBundles(
            () -> {
                duringSearch.run();
                return found;
            },
            () -> stopping,
            () -> failure,
            new FailedComponents(List::of, Runnable::run),
            UUID.randomUUID().toString());

    @Test
    void namesWhatIsMissingAndWhatBringsItBack() {
        found = List.of("dev.quoin.wal");
        missing.look();
        assertThat(missing.reason()).isEqualTo("dev.quoin.wal is not running (quoin bundle start wal)");
        found = List.of("dev.quoin.api.wal.WriteAheadLogs");
        missing.look();
        assertThat(missing.reason())
                .isEqualTo("dev.quoin.api.wal.WriteAheadLogs is not running (no installed feature provides it)");
    }

    @Test
    void aMemberThatGaveUpThoughNothingIsMissingSaysWhy() {
        failure = "storage engine nope is not installed";
        missing.look();
        assertThat(missing.missing()).isEmpty();
        assertThat(missing.reason()).isEqualTo("the member failed: storage engine nope is not installed");
        found = List.of("dev.quoin.wal");
        missing.look();
        assertThat(missing.reason()).startsWith("dev.quoin.wal is not running");
    }

    @Test
    void aFailureThatMayQuoteAThirdPartyIsShownOnlyToTheOperator() {
        failure = "cannot reach db://app:plum@db";
        missing.failureIsPrivate(true);
        assertThat(missing.reason()).contains("quoin status").doesNotContain("plum");
        assertThat(missing.fullReason()).contains(failure);
    }

    @Test
    void nothingIsMissingIfTheFrameworkBeginsToStopDuringTheSearch() {
        found = List.of("dev.quoin.backend.rocksdb");
        duringSearch = () -> stopping = true;
        missing.look();
        assertThat(missing.missing()).isEmpty();
    }

    @Test
    void whatIsWithheldIsMissingUntilItIsGivenBack() {
        missing.withhold("dev.quoin.peer");
        assertThat(missing.missing()).containsExactly("dev.quoin.peer");
        assertThat(missing.giveBack("dev.quoin.peer")).isTrue();
        assertThat(missing.giveBack("dev.quoin.peer")).isFalse();
        missing.look();
        assertThat(missing.missing()).isEmpty();
        assertThat(missing.reason()).isEmpty();
    }

    @Test
    void whileABundleIsReplacedCallersAreToTryAgain() {
        found = List.of("dev.quoin.wal");
        missing.replacing(true);
        missing.look();
        assertThat(missing.replacing()).isTrue();
        assertThat(missing.reason()).isEqualTo("a bundle is being replaced, try again");
    }
}
