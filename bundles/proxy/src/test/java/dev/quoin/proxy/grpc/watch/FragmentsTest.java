package dev.quoin.proxy.grpc.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FragmentsTest {
    private final MemoryBudget budget = new MemoryBudget(10_000);
    private final Fragments fragments = new Fragments(budget.account().open(Charge.Kind.REQUEST));

    @Test
    void handsOnOnlyWholeRevisions() {
        assertThat(add(true, 2, 3, 3)).containsExactly(2L);
        assertThat(add(true, 3)).isEmpty();
        assertThat(fragments.tooLarge()).isFalse();
        assertThat(add(true, 3, 4)).containsExactly(3L, 3L, 3L, 3L);
        assertThat(add(false, 4, 5)).containsExactly(4L, 4L, 5L);
        assertThat(budget.used()).isZero();
    }

    @Test
    void noticesARevisionThatCanNeverFit() {
        assertThat(add(true, 2, 2, 2, 2, 2)).isEmpty();
        assertThat(fragments.tooLarge()).isTrue();
        assertThat(fragments.revision()).isEqualTo(2);
    }

    private List<Long> add(boolean fragment, long... revisions) {
        WatchResponse.Builder response = WatchResponse.newBuilder().setFragment(fragment);
        for (long revision : revisions) {
            response.addEventsBuilder()
                    .getKvBuilder()
                    .setModRevision(revision)
                    .setValue(ByteString.copyFrom(new byte[1_000]));
        }
        return fragments.add(response.build()).getEventsList().stream()
                .map(event -> event.getKv().getModRevision())
                .toList();
    }
}
