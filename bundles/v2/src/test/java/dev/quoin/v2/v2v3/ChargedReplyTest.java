package dev.quoin.v2.v2v3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.v2.http.HttpError;
import dev.quoin.v2.http.ResponseMemory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** What the member reads for a v2 request. */
class ChargedReplyTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(100 * MIB);
    private final Charge others = budget.account().open(Charge.Kind.RESPONSE);
    private final ResponseMemory memory = new ResponseMemory(budget.account().open(Charge.Kind.RESPONSE));

    @Test
    void aListingIsChargedWhileItIsRead() {
        assertThat(read(12 * MIB, false)).isCompleted();
        assertThat(budget.used()).isEqualTo(30 * MIB);
    }

    @Test
    void aListingWithoutRoomHoldsNothingUntilAllOfItFits() throws HttpError {
        others.add(60 * MIB);
        assertThat(read(12 * MIB, false)).isCompletedExceptionally();
        assertThat(memory.lacking()).isTrue();
        AtomicBoolean granted = new AtomicBoolean();
        memory.await(() -> granted.set(true));
        assertThat(budget.used()).isEqualTo(others.bytes());
        assertThat(granted).isFalse();

        others.set(40 * MIB);
        assertThat(granted).isTrue();
        others.set(70 * MIB);
        assertThat(read(12 * MIB, false)).isCompleted();
    }

    @Test
    void aListingThatCanNeverFitIsRefused() {
        assertThat(read(40 * MIB, false)).isCompletedExceptionally();
        assertThatThrownBy(() -> memory.await(() -> {})).hasMessageContaining("give the server more memory");
    }

    @Test
    void aWriteIsNeitherRepeatedNorRefused() {
        others.add(90 * MIB);
        others.child(Charge.Kind.RESPONSE).add(10 * MIB);
        assertThatThrownBy(read(MIB, true)::join).hasMessageContaining("the write was applied");
        assertThat(memory.lacking()).isFalse();
    }

    /** Answers as the member does. */
    private CompletableFuture<String> read(int bytes, boolean write) {
        return ChargedReply.of(memory, !write, reply -> {
            if (reply.reserve(bytes + bytes / 4)) {
                reply.done("whole");
            } else {
                reply.reserve(0);
                reply.doneInPieces(bytes, new Unread(write));
            }
        });
    }

    private record Unread(boolean applied) implements Pieces<ByteString> {
        @Override
        public void next(Reply<ByteString> piece) {
            throw new AssertionError("v2 takes no pieces");
        }

        @Override
        public boolean finished() {
            return false;
        }

        @Override
        public void close() {}
    }
}
