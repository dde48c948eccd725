package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import io.grpc.StatusException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(10 * MIB);
    private final List<Charge> reading = new ArrayList<>();

    @Test
    void requestsThatWaitNeverFillTheBudgetThatTheyWaitFor() {
        for (int burst = 0; burst < 5; burst++) {
            for (int i = 0; i < 500; i++) {
                beginLargeRequest();
            }
            assertThat(budget.waiting()).isPositive();
            endThoseThatAreRead();
        }
        while (!reading.isEmpty()) {
            endThoseThatAreRead();
        }
        assertThat(budget.waiting()).isZero();
        assertThat(budget.used()).isZero();
    }

    private void beginLargeRequest() {
        Charge request = budget.account().open(Charge.Kind.REQUEST);
        RequestMemory memory = new RequestMemory(request, true);
        try {
            memory.buffered(16 << 10);
            if (memory.reserveRest(2 * MIB, () -> reading.add(request))) {
                reading.add(request);
            }
        } catch (StatusException refused) {
            request.close();
        }
    }

    private void endThoseThatAreRead() {
        List<Charge> ending = List.copyOf(reading);
        reading.clear();
        ending.forEach(Charge::close);
    }
}
