package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.contract.ContractBatch;
import dev.quoin.os.SystemErrors;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a real file system, so that the log, a flush or a compaction fails inside RocksDB. */
@Tag("long")
class FullDiskTest {

    private static final Path DISK = Path.of("disk");
    private static final Path OTHER = DISK.resolve("other");
    private static final Path STORE = DISK.resolve("store");

    @Test
    void aFullDiskIsNamedAndReadsGoOnAndNothingCommittedIsLost(@TempDir Path root) throws Exception {
        ChildJvm.run(ChildJvm.withTmpfs("size=256m"), root, FullDiskTest.class);
    }

    public static void main(String[] arguments) throws Exception {
        for (int freeMib : new int[] {0, 2, 5, 7, 12, 30, 90}) {
            runFull(freeMib, false);
            runFull(freeMib, true);
        }
        usesReservedSpace();
        for (IntPredicate kept : List.<IntPredicate>of(
                i -> i >= 100 * Records.PER_MIB, i -> i % 2 == 0, i -> i % 1_000 != 0 && i < 60 * Records.PER_MIB)) {
            reclaimsWithLittleRoom(kept);
        }
    }

    /** A member raises NOSPACE below 32 MiB, so its compaction finds less than that. */
    private static void reclaimsWithLittleRoom(IntPredicate kept) throws IOException {
        Files.delete(OTHER);
        deleteStore();
        try (Backend store = new RocksDbFactory().open(STORE)) {
            Records.write(store, 0, 160);
            ContractBatch compaction = new ContractBatch();
            IntStream.range(0, 160 * Records.PER_MIB)
                    .filter(kept.negate())
                    .forEach(i -> compaction.delete(Bucket.KEY, Records.key(i)));
            store.apply(compaction, Durability.SYNCED);
            leaveFree(16);
            store.reclaim();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> DISK.toFile().getUsableSpace() > 80L << 20);
            Records.write(store, 160, 170);
        }
    }

    /** @param overlapping whether all files overlap, so that compactions have to rewrite them */
    private static void runFull(int freeMib, boolean overlapping) throws IOException {
        AtomicInteger committed = new AtomicInteger(8);
        try (Backend store = new RocksDbFactory().open(STORE)) {
            Records.write(store, 0, committed.get());
            leaveFree(freeMib);
            assertThatThrownBy(() -> {
                        while (true) {
                            Records.write(store, committed.get(), committed.get() + 1);
                            committed.incrementAndGet();
                            if (overlapping) {
                                store.apply(
                                        new ContractBatch().put(Bucket.KEY, Records.key(0), Records.value(0)),
                                        Durability.SYNCED);
                            }
                        }
                    })
                    .isInstanceOf(NoSpaceException.class);
            assertThat(Records.check(store)).isEqualTo(committed.get());
        }
        leaveFree(0);
        assertThatThrownBy(() -> new RocksDbFactory().open(STORE)).isInstanceOf(NoSpaceException.class);
        Files.delete(OTHER);
        try (Backend store = new RocksDbFactory().open(STORE)) {
            int found = Records.check(store);
            assertThat(found).isBetween(committed.get(), committed.get() + 1);
            Records.write(store, found, found + 1);
        }
        deleteStore();
    }

    private static void deleteStore() throws IOException {
        try (Stream<Path> files = Files.list(STORE)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    /** The other file stands for the member's reserved space. */
    private static void usesReservedSpace() throws IOException {
        InvocationHandler releasing = (disk, withReservedSpace, arguments) -> {
            try (RandomAccessFile reserved = new RandomAccessFile(OTHER.toFile(), "rw")) {
                reserved.setLength(reserved.length() - (Long) arguments[1] - 4096);
            }
            ((Disk.Write) arguments[2]).run();
            return null;
        };
        RocksDbFactory factory = new RocksDbFactory();
        factory.disk =
                (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, releasing);
        try (Backend store = factory.open(STORE)) {
            leaveFree(0);
            Records.write(store, 0, 30);
            assertThat(Records.check(store)).isEqualTo(30);
        }
    }

    private static void leaveFree(long mebibytes) throws IOException {
        byte[] block = new byte[64 << 10];
        try (OutputStream out = new FileOutputStream(OTHER.toFile(), true)) {
            long excess;
            while ((excess = DISK.toFile().getUsableSpace() - (mebibytes << 20)) > 0) {
                out.write(block, 0, (int) Math.min(block.length, excess));
            }
        } catch (IOException e) {
            assertThat(SystemErrors.isDiskFull(e))
                    .as("a flush took the last block")
                    .isTrue();
        }
    }
}
