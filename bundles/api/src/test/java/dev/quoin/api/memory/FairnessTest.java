package dev.quoin.api.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge.Kind;
import dev.quoin.api.memory.Charge.Work;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Calls of random sizes arrive, finish and are canceled in a random order. */
class FairnessTest {
    private static final int PERCENT = 1 << 17;
    private static final int SMALL = MemoryBudget.SMALL_BYTES;

    /** One charge of a test, from its arrival until it is closed. */
    private static final class Call {
        final int connection;
        final Charge charge;
        final Set<Integer> overtakenBy = new HashSet<>();

        Call(int connection, Charge charge) {
            this.connection = connection;
            this.charge = charge;
        }
    }

    /** The calls of one class, in order of arrival. */
    private static final class Calls {
        final List<Call> waiting = new ArrayList<>();
        final List<Call> running = new ArrayList<>();

        void admitted(Call call) {
            Set<Integer> seen = new HashSet<>();
            for (Call other : waiting) {
                if (!seen.add(other.connection) || other == call) {
                    continue;
                }
                assertThat(other.connection)
                        .as("a connection's calls keep their order")
                        .isNotEqualTo(call.connection);
                if (held(other.connection) <= 10 * PERCENT) {
                    assertThat(other.overtakenBy.add(call.connection))
                            .as("connection %d passes connection %d only once", call.connection, other.connection)
                            .isTrue();
                }
            }
            waiting.remove(call);
            running.add(call);
        }

        long held(int connection) {
            return running.stream()
                    .filter(call -> call.connection == connection)
                    .mapToLong(call -> call.charge.bytes())
                    .sum();
        }
    }

    /** The bound applies while the connection is below its own limit. */
    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void theFirstCallOfAConnectionIsOvertakenAtMostOnceByEachOtherConnection(
            @ForAll long seed, @ForAll boolean response, @ForAll boolean small, @ForAll Work work) {
        Random random = new Random(seed);
        MemoryBudget budget = new MemoryBudget(100L * PERCENT);
        budget.account().open(Kind.PEER).add((long) PERCENT * (small ? 90 : random.nextInt(90)));
        List<Account> accounts = connections(budget, 2 + random.nextInt(8));
        Calls calls = new Calls();
        for (int step = 0; step < 400; step++) {
            int action = random.nextInt(20);
            if (action < 13) {
                int connection = random.nextInt(accounts.size());
                Call call = new Call(
                        connection, open(accounts.get(connection), response ? Kind.RESPONSE : Kind.REQUEST, work));
                long bytes = small ? 1 + random.nextInt(SMALL) : SMALL + size(random, 19);
                if (action < 2 ? call.charge.tryAdd(bytes) : call.charge.addOrWait(bytes, () -> calls.admitted(call))) {
                    calls.admitted(call);
                } else if (action >= 2) {
                    calls.waiting.add(call);
                }
            } else {
                List<Call> from = action == 19 ? calls.waiting : calls.running;
                if (!from.isEmpty()) {
                    from.remove(random.nextInt(from.size())).charge.close();
                }
            }
        }
        while (!calls.running.isEmpty()) {
            calls.running.remove(0).charge.close();
        }
        assertThat(calls.waiting).isEmpty();
    }

    /** A call holds its headers while it waits for its request, and its request while it waits for its response. */
    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void callsOfAllClassesFinishWithoutADeadlockInBoundedMemory(@ForAll long seed) {
        Random random = new Random(seed);
        MemoryBudget budget = new MemoryBudget(100L * PERCENT);
        long lasting = (long) PERCENT * random.nextInt(51);
        budget.account().open(Kind.LASTING).add(lasting);
        List<Account> accounts = connections(budget, 1 + random.nextInt(8));
        List<Runnable> steps = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            Work work = List.of(Work.values()).get(random.nextInt(Work.values().length));
            Charge call = open(accounts.get(random.nextInt(accounts.size())), Kind.REQUEST, work);
            Runnable respond = () -> await(call.child(Kind.RESPONSE), size(random, 70), steps, call::close);
            Runnable read = () -> await(call, size(random, 69), steps, respond);
            steps.add(() -> await(call, 4 << 10, steps, read));
        }
        while (!steps.isEmpty()) {
            steps.remove(random.nextInt(steps.size())).run();
            // At worst, the largest response comes on top of requests that have reached the limit of the total.
            assertThat(budget.used()).isLessThan(250L * PERCENT);
        }
        assertThat(budget.waiting()).isZero();
        assertThat(budget.used()).isEqualTo(lasting);
    }

    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void readersThatNeverFinishHoldUpNoOtherWork(@ForAll long seed) {
        Random random = new Random(seed);
        MemoryBudget budget = new MemoryBudget(100L * PERCENT);
        budget.account().open(Kind.LASTING).add((long) PERCENT * random.nextInt(51));
        List<Account> accounts = connections(budget, 1 + random.nextInt(20));
        List<Work> slow = List.of(Work.READ, Work.CATCH_UP, Work.SLOW_WATCH);
        for (int i = 0; i < 500; i++) {
            Charge call = open(accounts.get(random.nextInt(accounts.size())), Kind.REQUEST, slow.get(i % 3));
            call.addOrWait(SMALL, () -> {});
            call.child(Kind.RESPONSE).addOrWait(SMALL + size(random, 8), () -> {});
        }
        assertThat(budget.waiting()).isPositive();

        // Even on a connection of the slow readers.
        Account account = accounts.get(0);
        assertThat(open(account, Kind.REQUEST, Work.RENEWAL).tryAdd(10L * PERCENT))
                .isTrue();
        try (Charge write = open(account, Kind.REQUEST, Work.WRITE)) {
            assertThat(write.tryAdd(size(random, 15))).isTrue();
            Charge response = write.child(Kind.RESPONSE);
            assertThat(response.tryAdd(size(random, 15))).isTrue();
            assertThat(write.isOverdrawn() || response.isOverdrawn()).isFalse();
        }
        assertThat(open(account, Kind.RESPONSE, Work.WATCH).tryAdd(size(random, 15)))
                .isTrue();
        assertThat(open(account, Kind.RESPONSE, Work.READ).tryAdd(SMALL)).isTrue();
        assertThat(open(account, Kind.RESPONSE, Work.KEY_READ).tryAdd(size(random, 5)))
                .isTrue();
        assertThat(account.open(Kind.REQUEST, true).tryAdd(4 << 10)).isTrue();
        assertThat(account.open(Kind.LASTING, true).tryAdd(4 << 10)).isTrue();
        assertThat(budget.account().open(Kind.PEER).tryAdd(size(random, 50))).isTrue();
    }

    private static void await(Charge charge, long bytes, List<Runnable> steps, Runnable next) {
        if (charge.addOrWait(bytes, () -> steps.add(next))) {
            steps.add(next);
        }
    }

    /** Sizes of all magnitudes. */
    private static long size(Random random, int percentMax) {
        return 1L + (random.nextInt(percentMax * PERCENT) >> random.nextInt(10));
    }

    private static List<Account> connections(MemoryBudget budget, int count) {
        return Stream.generate(budget::account).limit(count).toList();
    }

    private static Charge open(Account account, Kind kind, Work work) {
        Charge charge = account.open(kind);
        charge.classify(work);
        return charge;
    }
}
