package dev.quoin.v3.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallSlotsTest {

    @Test
    void aSlotGoesToTheFirstCallThatStillWaits() {
        List<String> turns = new ArrayList<>();
        Runnable first = () -> turns.add("first");
        Runnable gone = () -> turns.add("gone");
        CallSlots slots = new CallSlots();
        slots.limit(1);
        assertThat(slots.enter(first)).isTrue();
        assertThat(slots.enter(gone)).isFalse();
        assertThat(slots.enter(() -> turns.add("second"))).isFalse();
        assertThat(slots.enter(() -> turns.add("third"))).isFalse();
        slots.leave(gone);
        assertThat(turns).isEmpty();
        slots.leave(first);
        assertThat(turns).containsExactly("second");
        slots.limit(0);
        assertThat(turns).containsExactly("second", "third");
    }
}
