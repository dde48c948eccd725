package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks which files remain after a repeated or interrupted snapshot transfer. */
class ReceivedDatabasesTest {

    private static final DataDirectory DIRECTORY = DataDirectory.of(Path.of("/a"), "");

    private final CrashableDisk disk = new CrashableDisk();
    private final ReceivedDatabases received = new ReceivedDatabases(DIRECTORY, disk, new BboltImages(disk));

    @BeforeEach
    void createDirectory() throws IOException {
        disk.createDirectories(DIRECTORY.snap());
    }

    @Test
    void aRepeatedTransferDoesNotReplaceTheAcceptedStore() throws Exception {
        received.accept(transfer(1), 7);
        Path repeated = transfer(2);
        received.accept(repeated, 7);
        assertThat(disk.list(received.location(7))).containsExactly("content1");
        assertThat(disk.exists(repeated)).isFalse();
    }

    @Test
    void deletesUnfinishedTransfersAndKeepsAcceptedOnes() throws Exception {
        received.accept(transfer(1), 7);
        Path unfinished = transfer(2);
        received.deleteUnfinished();
        assertThat(disk.exists(unfinished)).isFalse();
        assertThat(received.has(7)).isTrue();
    }

    @Test
    void aDiscardedDatabaseLeavesNoFile() throws Exception {
        SnapshotSink sink = received.sink("application/octet-stream");
        sink.write(ByteBuffer.allocate(100));
        assertThat(disk.list(DIRECTORY.snap())).hasSize(1);
        sink.discard();
        assertThat(disk.list(DIRECTORY.snap())).isEmpty();
    }

    private Path transfer(int number) throws IOException {
        Path path = DIRECTORY.snap().resolve(ReceivedDatabases.UNFINISHED + number + ".snap.store");
        disk.createDirectories(path);
        disk.create(path.resolve("content" + number)).close();
        return path;
    }
}
