package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.StoredImage;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.Pairs;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

class CheckpointsTest {

    private static final DataDirectory HERE = DataDirectory.of(Path.of("/d"), "");

    private final List<Checkpoints.Written> seen = new ArrayList<>();
    private final CrashableDisk disk = new CrashableDisk();
    private final Checkpoints checkpoints = new Checkpoints(HERE, disk, new TwoPieces());
    private boolean unreadable;

    /** Looks after each of the image's two pieces. */
    private final class TwoPieces implements DatabaseImages, DatabaseImage {

        @Override
        public DatabaseImage prepare(BackendSnapshot snapshot) {
            seen.add(checkpoints.written());
            return this;
        }

        @Override
        public long size() {
            return 20;
        }

        @Override
        public void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException {
            for (int written = 10; written <= size(); written += 10) {
                target.write(ByteBuffer.allocate(10));
                progress.accept(written);
                if (unreadable) {
                    throw new IllegalStateException("injected");
                }
                seen.add(checkpoints.written());
            }
        }

        @Override
        public StoredImage read(Path file) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean verifyDigest(Path file) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void sayHowMuchOfTheOneThatIsBeingWrittenIsWritten() throws Exception {
        disk.createDirectories(HERE.snap());
        checkpoints.write(7, new Pairs());
        seen.add(checkpoints.written());
        assertThat(seen).extracting(Checkpoints.Written::bytes).containsExactly(0L, 10L, 20L, 0L);
        assertThat(seen).extracting(Checkpoints.Written::bytesTotal).containsExactly(0L, 20L, 20L, 0L);
        assertThat(checkpoints.newest()).isEqualTo(7);
    }

    @Test
    void leaveNoFileAfterAFailedRead() throws Exception {
        disk.createDirectories(HERE.snap());
        unreadable = true;
        assertThatThrownBy(() -> checkpoints.write(7, new Pairs())).hasMessage("injected");
        assertThat(disk.list(HERE.snap())).isEmpty();
    }
}
