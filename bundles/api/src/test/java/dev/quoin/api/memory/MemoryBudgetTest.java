package dev.quoin.api.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MemoryBudgetTest {
    private static final long PERCENT = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(100 * PERCENT);
    private final List<String> granted = new ArrayList<>();

    @Test
    void eachKindOfUseLeavesRoomForTheNext() {
        assertThat(fill(Kind.LASTING, false, 1 << 10)).isEqualTo(50);
        assertThat(fill(Kind.REQUEST, false, PERCENT)).isEqualTo(70);
        assertThat(fill(Kind.RESPONSE, false, PERCENT)).isEqualTo(80);
        assertThat(fill(Kind.REQUEST, false, 1 << 10)).isEqualTo(90);
        assertThat(fill(Kind.REQUEST, true, 1 << 10)).isGreaterThanOrEqualTo(100);
        assertThat(budget.account().open(Kind.PEER).tryAdd(10 * PERCENT)).isTrue();
    }

    @Test
    void aConnectionGetsHalfAndStillItsKeepAlives() {
        Account greedy = budget.account();
        while (greedy.open(Kind.REQUEST).tryAdd(1 << 10)) {
            assertThat(budget.used()).isLessThanOrEqualTo(45 * PERCENT);
        }
        assertThat(greedy.open(Kind.LASTING, true).tryAdd(4 << 10)).isTrue();
        assertThat(greedy.open(Kind.REQUEST, true).tryAdd(4 << 10)).isTrue();
        assertThat(budget.account().open(Kind.REQUEST).tryAdd(20 * PERCENT)).isTrue();
    }

    @Test
    void theOnlyLargeChargeOfAConnectionMayExceedItsHalf() {
        Charge only = budget.account().open(Kind.REQUEST);
        assertThat(only.tryAdd(60 * PERCENT)).isTrue();
        assertThat(only.tryAdd(11 * PERCENT)).isFalse();
        assertThat(only.refusal(11 * PERCENT))
                .startsWith("etcdserver: too many requests: ")
                .contains("70 MiB");
        assertThat(only.refusal(1)).isEqualTo("etcdserver: too many requests");
        assertThat(budget.refusals()).isEqualTo(2);
    }

    @Test
    void connectionsTakeTurnsAndAClosedChargeWaitsNoMore() {
        Charge holder = budget.account().open(Kind.REQUEST);
        holder.add(70 * PERCENT);
        Account first = budget.account();
        Charge gone = await(first, "gone");
        await(first, "a1");
        await(first, "a2");
        await(budget.account(), "b1");
        gone.close();
        assertThat(granted).isEmpty();

        holder.add(-2 * PERCENT);
        assertThat(granted).containsExactly("a1", "b1");
        holder.close();
        assertThat(granted).containsExactly("a1", "b1", "a2");
        assertThat(budget.used()).isEqualTo(3 * PERCENT);
    }

    @Test
    void aWaiterThatThrowsAnErrorHarmsNeitherTheReleasingThreadNorTheNextWaiter() {
        Charge holder = budget.account().open(Kind.REQUEST);
        holder.add(100 * PERCENT);
        assertThat(budget.account().open(Kind.REQUEST).addOrWait(PERCENT, () -> {
                    throw new AssertionError("a plugin's callback");
                }))
                .isFalse();
        assertThat(budget.account().open(Kind.REQUEST).addOrWait(PERCENT, () -> granted.add("next")))
                .isFalse();
        holder.close();
        assertThat(granted).containsExactly("next");
    }

    @Test
    void requestsThatWaitHoldNothingThatAnotherNeeds() {
        List<Charge> requests = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            requests.add(budget.account().open(Kind.REQUEST));
            requests.get(i).add(10 * PERCENT);
        }
        for (int i = 0; i < 3; i++) {
            String name = "r" + i;
            assertThat(requests.get(i).addOrWait(55 * PERCENT, () -> granted.add(name)))
                    .isFalse();
        }
        assertThat(budget.used()).isEqualTo(85 * PERCENT);
        for (int i = 0; i < 3; i++) {
            assertThat(granted).hasSize(i + 1).endsWith("r" + i);
            requests.get(i).close();
        }
        assertThat(budget.used()).isZero();
    }

    @Test
    void aResponseWaitsOnlyForOtherResponses() {
        Account connection = budget.account();
        connection.open(Kind.REQUEST).add(90 * PERCENT);
        await(connection, "request");
        Charge first = connection.open(Kind.RESPONSE);
        assertThat(first.addOrWait(6 * PERCENT, () -> {})).isTrue();
        assertThat(connection.open(Kind.RESPONSE).addOrWait(PERCENT, () -> granted.add("second")))
                .isFalse();
        first.close();
        assertThat(granted).containsExactly("second");
    }

    @Test
    void aSmallRequestDoesNotWaitBehindALargeOne() {
        Charge holder = budget.account().open(Kind.REQUEST);
        holder.add(80 * PERCENT);
        fill(Kind.REQUEST, false, 1 << 10);
        Account connection = budget.account();
        await(connection, "large");
        assertThat(connection.open(Kind.REQUEST).addOrWait(100, () -> granted.add("small")))
                .isFalse();
        holder.add(-PERCENT);
        assertThat(granted).containsExactly("small");
    }

    @Test
    void anOversizedResponseGetsItsTurnAmongLargeOnesThatKeepComing() {
        List<Charge> large = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            large.add(budget.account().open(Kind.RESPONSE));
            large.get(i).addOrWait(PERCENT, () -> granted.add("large"));
        }
        budget.account().open(Kind.RESPONSE).addOrWait(60 * PERCENT, () -> granted.add("oversized"));
        large.forEach(Charge::close);
        assertThat(granted).hasSize(121).startsWith("oversized");
    }

    @Test
    void whatWaitsHasAShareOfItsOwn() {
        assertThat(fill(Kind.WAITING, true, PERCENT)).isEqualTo(40);
        assertThat(budget.isShort()).isFalse();
        Charge request = budget.account().open(Kind.REQUEST);
        assertThat(request.tryAdd(70 * PERCENT)).isTrue();
        assertThat(request.isOverdrawn()).isFalse();
        assertThat(request.canWait(0)).isFalse();
    }

    @Test
    void watchersAndRequestsOfOneConnectionDoNotRefuseEachOther() {
        Account connection = budget.account();
        assertThat(connection.open(Kind.LASTING).tryAdd(40 * PERCENT)).isTrue();
        assertThat(connection.open(Kind.REQUEST).tryAdd(15 * PERCENT)).isTrue();
        assertThat(connection.open(Kind.REQUEST).tryAdd(15 * PERCENT)).isTrue();
        fill(Kind.REQUEST, false, 1 << 10);
        assertThat(connection.open(Kind.LASTING).tryAdd(5 * PERCENT)).isTrue();
    }

    @Test
    void anAdmittedCallMayUseTheBudgetUpToItsLimit() {
        budget.account().open(Kind.REQUEST).add(70 * PERCENT);
        Charge call = budget.account().open(Kind.REQUEST);
        assertThat(call.tryAdd(30 * PERCENT)).isFalse();
        assertThat(call.tryExtend(30 * PERCENT)).isTrue();
        assertThat(call.tryExtend(1)).isFalse();
    }

    @Test
    void aResponseThatWasAdmittedAboveItsCeilingIsNotOverdrawn() {
        fill(Kind.LASTING, false, PERCENT);
        fill(Kind.REQUEST, false, PERCENT);
        Charge response = budget.account().open(Kind.RESPONSE);
        assertThat(response.tryAdd(70 * PERCENT)).isTrue();
        assertThat(response.isOverdrawn()).isFalse();
        response.add(30 * PERCENT);
        assertThat(response.isOverdrawn()).isTrue();
    }

    @Test
    void aReaderIsNotOverdrawnByWorkThatUsesItsOwnShare() {
        fill(Kind.RESPONSE, false, PERCENT);
        for (Charge.Work work : List.of(Charge.Work.WRITE, Charge.Work.WATCH)) {
            Charge other = budget.account().open(Kind.RESPONSE);
            other.classify(work);
            assertThat(other.tryAdd(15 * PERCENT)).isTrue();
        }
        Charge reader = budget.account().open(Kind.RESPONSE);
        assertThat(reader.isOverdrawn()).isFalse();
        reader.add(21 * PERCENT);
        assertThat(reader.isOverdrawn()).isTrue();
    }

    @Test
    void memoryIsShortAsSoonAsAChargeWaits() {
        budget.account().open(Kind.RESPONSE).add(25 * PERCENT);
        assertThat(budget.isShort()).isFalse();
        assertThat(budget.account().open(Kind.RESPONSE).addOrWait(70 * PERCENT, () -> {}))
                .isFalse();
        assertThat(budget.isShort()).isTrue();
    }

    @Test
    void aRetainedChargeAndItsChildrenEndAtTheRelease() {
        Charge request = budget.account().open(Kind.REQUEST);
        request.add(10);
        request.child(Kind.LASTING).add(5);
        request.retain();
        request.close();
        assertThat(budget.used()).isEqualTo(15);
        request.release();
        request.child(Kind.REQUEST).add(1);
        assertThat(request.tryAdd(1)).isFalse();
        assertThat(budget.used()).isZero();
    }

    @Test
    @Timeout(120)
    void threadsThatWaitAreAllServedAndNeverExceedTheCeiling() throws Exception {
        AtomicLong held = new AtomicLong();
        List<Callable<Long>> clients = new ArrayList<>();
        for (int seed = 0; seed < 8; seed++) {
            Random random = new Random(seed);
            Account account = budget.account();
            clients.add(() -> {
                long most = 0;
                for (int i = 0; i < 3_000; i++) {
                    long bytes = (1 + random.nextInt(60)) * PERCENT;
                    try (Charge charge = account.open(Kind.REQUEST)) {
                        Semaphore turn = new Semaphore(0);
                        if (!charge.addOrWait(bytes, turn::release)) {
                            turn.acquire();
                        }
                        most = Math.max(most, held.addAndGet(bytes));
                        held.addAndGet(-bytes);
                    }
                }
                return most;
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Long> most : threads.invokeAll(clients)) {
                assertThat(most.get()).isLessThanOrEqualTo(70 * PERCENT);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(budget.used()).isZero();
    }

    /** Charges on new connections until one is refused; returns the percentage in use. */
    private long fill(Kind kind, boolean essential, long bytes) {
        boolean fits = true;
        while (fits) {
            fits = budget.account().open(kind, essential).tryAdd(bytes);
        }
        return budget.used() / PERCENT;
    }

    private Charge await(Account account, String name) {
        Charge charge = account.open(Kind.REQUEST);
        assertThat(charge.addOrWait(PERCENT, () -> granted.add(name))).isFalse();
        return charge;
    }
}
