package dev.quoin.v3.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {
    private static final long LIMIT = 8_000;

    private long now;
    private final ResponseBudget budget = new ResponseBudget(LIMIT, () -> now);
    private final List<String> told = new ArrayList<>();

    @Test
    void leavesHalfToPiecesAndGivesAConnectionAQuarterForWholeResponses() {
        assertThat(response("a").reserve(1_000)).isTrue();
        assertThat(response("a").reserve(1_000)).isTrue();
        assertThat(response("a").reserve(1)).isFalse();
        assertThat(response("b").reserve(1_000)).isTrue();
        assertThat(response("c").reserve(1_000)).isTrue();
        assertThat(response("d").reserve(1)).isFalse();
        turn("d", 1_000);
        assertThat(told).containsExactly("d goes");
    }

    @Test
    void givesTurnsInOrderAndPassesOverAConnectionThatHasItsShare() {
        ResponseBudget.Account a = turn("a", LIMIT / 2);
        ResponseBudget.Account b = turn("b", LIMIT / 2);
        List<ResponseBudget.Account> later = List.of(turn("a", 1), turn("c", LIMIT / 2), turn("d", 1));
        b.close();
        assertThat(told).containsExactly("a goes", "b goes", "c goes");
        a.close();
        assertThat(told).endsWith("c goes", "a goes", "d goes");
        later.forEach(ResponseBudget.Account::close);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void resetsAnUnreadResponseAfterAMinuteButAWatchStreamOnlyWhenOthersWait() {
        ResponseBudget.Account response = unread(response("a"));
        unread(budget.stream(new Call("watch")));
        pass(ResponseBudget.STALL_NANOS_MAX);
        assertThat(told).isEmpty();
        pass(TimeUnit.SECONDS.toNanos(1));
        assertThat(told).containsExactly("a stalled");
        response.close();
        turn("b", LIMIT / 2);
        turn("c", 1);
        pass(1);
        assertThat(told).containsExactly("a stalled", "b goes", "watch stalled");
    }

    @Test
    void refusesACallThatGetsNoTurnInTimeAndOneTooMany() {
        turn("a", LIMIT / 2);
        for (int i = 0; i < ResponseBudget.WAITING_MAX / 4; i++) {
            turn("a", 1);
        }
        assertThat(response("a").awaitTurn(1, () -> {})).isFalse();
        pass(ResponseBudget.WAIT_NANOS_MAX + 1);
        assertThat(told).filteredOn("a starved"::equals).hasSize(ResponseBudget.WAITING_MAX / 4);
    }

    @Test
    void refusesNewCallsOnlyOfTheConnectionWhoseResponsesPileUp() {
        unread(response("a"));
        unread(response("a"));
        assertThat(budget.overdrawn(new Call("a"))).isTrue();
        assertThat(budget.overdrawn(new Call("b"))).isFalse();
    }

    private ResponseBudget.Account response(String connection) {
        return budget.response(new Call(connection));
    }

    private ResponseBudget.Account turn(String connection, long bytes) {
        ResponseBudget.Account account = response(connection);
        assertThat(account.awaitTurn(bytes, () -> told.add(connection + " goes")))
                .isTrue();
        return account;
    }

    private static ResponseBudget.Account unread(ResponseBudget.Account account) {
        account.hold(LIMIT / 2);
        account.awaitsClient(true);
        return account;
    }

    private void pass(long nanos) {
        now += nanos;
        budget.sweep();
    }

    /** A call on a connection that a string literal stands for. */
    private final class Call implements ResponseBudget.Holder {
        private final String connection;

        Call(String connection) {
            this.connection = connection;
        }

        @Override
        public Object connection() {
            return connection;
        }

        @Override
        public void after(long millis, Runnable task) {}

        @Override
        public void stalled() {
            told.add(connection + " stalled");
        }

        @Override
        public void starved() {
            told.add(connection + " starved");
        }
    }
}
