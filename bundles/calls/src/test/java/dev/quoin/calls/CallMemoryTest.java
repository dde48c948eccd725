package dev.quoin.calls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Account;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.CallMemory.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The calls of one connection, with the budget of a container of 512 MiB. */
class CallMemoryTest {
    private static final CallKind UNARY = new CallKind(false, false, true, Charge.Work.READ);
    private static final CallKind STREAM = new CallKind(true, false, false, Charge.Work.READ);
    private static final long CALL_BYTES = CallMemory.callBytes(250);
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(56 * MIB);
    private final Account connection = budget.account();

    @Test
    void callsWhoseHeadersAllComeBeforeTheirMessagesAreAllServed() {
        List<CallMemory> calls = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            calls.add(new CallMemory(connection, UNARY));
            assertThat(calls.get(i).admit(CALL_BYTES, () -> {})).isEqualTo(Outcome.CHARGED);
        }
        Queue<CallMemory> charged = new ArrayDeque<>();
        for (CallMemory call : calls) {
            Outcome outcome = call.charge(CallMemory.messageBytes(MIB), () -> charged.add(call));
            assertThat(outcome).isNotEqualTo(Outcome.REFUSED);
            if (outcome == Outcome.CHARGED) {
                charged.add(call);
            }
        }
        int served = 0;
        for (; !charged.isEmpty(); served++) {
            assertThat(budget.used()).isLessThan(budget.limit());
            charged.remove().close();
        }
        assertThat(served).isEqualTo(calls.size());
        assertThat(budget.used()).isZero();
    }

    @Test
    void aCallWaitsForItsOwnChargeUntilTooManyDo() {
        Charge others = budget.account().open(Charge.Kind.REQUEST);
        while (budget.used() < budget.limit()) {
            others.child(Charge.Kind.REQUEST).add(MemoryBudget.SMALL_BYTES);
        }
        List<String> admitted = new ArrayList<>();
        int waiting = 0;
        while (new CallMemory(connection, UNARY).admit(CALL_BYTES, () -> admitted.add("")) == Outcome.WAITS) {
            waiting++;
        }
        assertThat(waiting).isBetween(4_000, 4_500);
        others.close();
        assertThat(admitted).hasSize(waiting);
    }

    @Test
    void aMessageThatCanNeverFitIsRefusedAtOnce() {
        assertThat(new CallMemory(connection, UNARY).charge(budget.limit(), () -> {}))
                .isEqualTo(Outcome.REFUSED);
    }

    @Test
    void fiveThousandStreamsLeaveRoomForALargeRequest() {
        for (int i = 0; i < 5_000; i++) {
            assertThat(new CallMemory(connection, STREAM).admit(CALL_BYTES, () -> {}))
                    .isEqualTo(Outcome.CHARGED);
        }
        assertThat(new CallMemory(connection, UNARY).charge(CallMemory.messageBytes(2 * MIB), () -> {}))
                .isEqualTo(Outcome.CHARGED);
    }
}
