package dev.quoin.server.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.forwarding.ForwardingWriteAheadLogs;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ChainedLogsTest {
    private static final Path WAL = Path.of("wal");
    private static final SnapshotMark MARK = new SnapshotMark(0, 0, null);

    private final List<String> calls = new ArrayList<>();
    private final WriteAheadLogs lowest = new Complete();

    @Test
    void theProviderBelowAWrapperWithoutDefaultMethodsLocksAndRepairs() throws IOException {
        WriteAheadLogs bare = new Bare();
        assertReachesTheLowestOnce(chain(bare, lowest));
        assertReachesTheLowestOnce(chain(forwarding(bare), bare, lowest));
        assertReachesTheLowestOnce(chain(bare, new Bare(), forwarding(lowest), lowest));
    }

    @Test
    void aWrapperThatForwardsIsNotPassed() throws IOException {
        assertReachesTheLowestOnce(chain(forwarding(lowest), lowest));
    }

    @Test
    void aWrapperThatRefusesARepairIsObeyed() {
        WriteAheadLogs bare = new Bare();
        WriteAheadLogs refusing = new Bare() {
            @Override
            public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
                throw new WalException("refused");
            }
        };
        for (WriteAheadLogs logs :
                List.of(chain(refusing, lowest), chain(bare, refusing, lowest), chain(refusing, bare, lowest))) {
            assertThatThrownBy(() -> logs.beginAnew(WAL, MARK, MARK)).hasMessage("refused");
        }
        assertThat(calls).isEmpty();
    }

    @Test
    void aReplacementWithoutARepairStillHasNone() {
        assertThatThrownBy(() -> chain(new Bare()).salvage(WAL, MARK)).isInstanceOf(WalException.class);
    }

    private void assertReachesTheLowestOnce(WriteAheadLogs logs) throws IOException {
        calls.clear();
        logs.checkUnused(WAL);
        logs.lock(WAL).close();
        logs.beginAnew(WAL, MARK, MARK);
        logs.beginBehind(WAL, MARK, MARK);
        assertThat(calls).containsExactly("checkUnused", "lock", "unlock", "beginAnew", "beginBehind");
    }

    private static WriteAheadLogs chain(WriteAheadLogs... providers) {
        return new ChainedLogs(providers[0], () -> new ChainedLogs.Chain(List.of(providers), () -> {}));
    }

    private static WriteAheadLogs forwarding(WriteAheadLogs next) {
        return new ForwardingWriteAheadLogs() {
            @Override
            protected WriteAheadLogs delegate() {
                return next;
            }
        };
    }

    /** Has only the methods that the compiler asks for. */
    private static class Bare implements WriteAheadLogs {
        @Override
        public boolean exists(Path directory) {
            return true;
        }

        @Override
        public WriteAheadLog create(Path directory, byte[] metadata) {
            throw new UnsupportedOperationException();
        }

        @Override
        public WriteAheadLog open(Path directory, SnapshotMark from) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<SnapshotMark> marks(Path directory) {
            return List.of();
        }

        @Override
        public Optional<SnapshotMark> newestMark(Path directory) {
            return Optional.empty();
        }
    }

    private final class Complete extends Bare {
        @Override
        public void checkUnused(Path directory) {
            calls.add("checkUnused");
        }

        @Override
        public Closeable lock(Path directory) {
            calls.add("lock");
            return () -> calls.add("unlock");
        }

        @Override
        public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) {
            calls.add("beginAnew");
        }

        @Override
        public void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) {
            calls.add("beginBehind");
        }
    }
}
