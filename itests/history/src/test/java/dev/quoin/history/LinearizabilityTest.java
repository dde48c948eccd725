package dev.quoin.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.history.Operation.Get;
import dev.quoin.history.Operation.Put;
import dev.quoin.history.Response.Compared;
import dev.quoin.history.Response.Found;
import dev.quoin.history.Response.Written;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Histories of which a person can say whether they are linearizable. */
class LinearizabilityTest {

    private final HistoryBuilder given = new HistoryBuilder();

    private void good() {
        assertThat(given.verdict()).isEqualTo(new Verdict.Good());
    }

    private void bad() {
        assertThat(given.verdict()).isInstanceOf(Verdict.Bad.class);
    }

    @Test
    void acceptsWhatOneClientDoesInOrder() {
        given.get(null).put("a").get("a").delete(true).delete(false).get(null).swap(null, "b", true);
        given.swap("a", "c", false).swap("b", "c", true).get("c");
        good();
    }

    @Test
    void acceptsNothing() {
        good();
    }

    @Test
    void refusesStaleRead() {
        given.put("a").put("b").get("a");
        bad();
    }

    @Test
    void refusesLostWrite() {
        given.put("a").get(null);
        bad();
    }

    @Test
    void refusesValueThatNobodyWrote() {
        given.put("a").get("b");
        bad();
    }

    @Test
    void refusesReadThatIsUndoneByLaterRead() {
        Call put = given.beginPut("a");
        given.get("a").get(null);
        put.unknown();
        bad();
    }

    @Test
    void refusesUncommittedValueThatIsReadAndThenLost() {
        given.put("a");
        given.beginPut("b").unknown();
        given.get("b").get("a");
        bad();
    }

    @Test
    void refusesValueOfCallThatFailed() {
        given.beginPut("a").failed();
        given.get("a");
        bad();
    }

    @Test
    void refusesReordering() {
        Call one = given.beginPut("a");
        Call two = given.beginPut("b");
        one.ok(new Written(0));
        two.ok(new Written(0));
        given.get("a").get("b");
        bad();
    }

    @Test
    void refusesTwoReadersThatSeeWritesInDifferentOrder() {
        Call one = given.beginPut("a");
        Call two = given.beginPut("b");
        given.get("a").get("b").get("a");
        one.ok(new Written(0));
        two.ok(new Written(0));
        bad();
    }

    @Test
    void refusesWriteThatIsAppliedTwice() {
        given.beginPut("a").unknown();
        given.get("a").put("b").get("a");
        bad();
    }

    @Test
    void refusesTwoWinnersOfOneSwap() {
        Call one = given.beginSwap(null, "a");
        Call two = given.beginSwap(null, "b");
        one.ok(new Compared(true, 0));
        two.ok(new Compared(true, 0));
        bad();
    }

    @Test
    void refusesSwapThatFailsThoughNothingStoodAgainstIt() {
        given.put("a").swap("a", "b", false);
        bad();
    }

    @Test
    void refusesDeletionOfWhatWasNotThere() {
        given.put("a").delete(true).delete(true);
        bad();
    }

    @Test
    void acceptsEitherOrderOfConcurrentWrites() {
        Call one = given.beginPut("a");
        Call two = given.beginPut("b");
        one.ok(new Written(0));
        two.ok(new Written(0));
        given.get("a");
        good();
    }

    @Test
    void acceptsReadBesideWriteThatSeesOldOrNew() {
        given.put("a");
        Call put = given.beginPut("b");
        Call old = given.beginGet();
        given.get("a");
        old.ok(new Found("a", 0));
        given.get("b");
        put.ok(new Written(0));
        good();
    }

    @Test
    void acceptsUnknownWriteThatHappensLate() {
        given.beginPut("a").unknown();
        given.put("b").get("b").get("a").get("a");
        good();
    }

    @Test
    void acceptsUnknownWriteThatNeverHappens() {
        given.beginPut("a").unknown();
        given.beginDelete().unknown();
        given.put("b").get("b");
        good();
    }

    @Test
    void acceptsChainOfUnknownSwaps() {
        given.beginSwap("b", "c").unknown();
        given.beginSwap("a", "b").unknown();
        given.put("a").get("c").swap("c", "d", true);
        good();
    }

    @Test
    void judgesKeysApart() {
        History history = new History();
        history.begin(1, new Put("x", "1")).ok(new Written(0));
        history.begin(1, new Get("y")).ok(new Found(null, 0));
        history.begin(1, new Get("x")).ok(new Found("1", 0));
        assertThat(Linearizability.check(history)).isEqualTo(new Verdict.Good());
        history.begin(1, new Put("y", "2")).ok(new Written(0));
        history.begin(1, new Get("y")).ok(new Found(null, 0));
        assertThat(Linearizability.check(history)).isInstanceOf(Verdict.Bad.class);
    }

    @Test
    void namesWhatCannotBeExplained() {
        given.put("a").put("b").get("a");
        assertThat(((Verdict.Bad) given.verdict()).why())
                .contains("no order explains\n  [5–6] client 3: Get[key=k] → Found[value=a, revision=0]")
                .contains("could hold [b]");
    }

    @Test
    @Tag("ci")
    void isQuickWhereManyOutcomesAreUnknown() {
        for (int i = 0; i < 300; i++) {
            given.beginPut("lost" + i).unknown();
            given.put("v" + i).get("v" + i);
            if (i % 3 == 0) {
                given.get("lost" + (i - i % 2));
            }
        }
        good();
    }

    @Test
    void givesUpAtItsBound() {
        for (int i = 0; i < 20; i++) {
            given.beginSwap("v" + i, "v" + (i + 1)).unknown();
        }
        given.put("v0").get("v20");
        assertThat(Linearizability.check(given.history.calls(), 5)).isInstanceOf(Verdict.Undecided.class);
    }
}
