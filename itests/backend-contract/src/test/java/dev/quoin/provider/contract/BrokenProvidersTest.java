package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.SystemClock;
import dev.quoin.snapshot.DurableSnapshotFiles;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each suite fails for a provider that differs from Quoin's in one method. */
class BrokenProvidersTest {

    @TempDir
    Path directory;

    @Test
    void aDiskThatDoesNotSync() {
        DiskCrashContract suite = disk(files(next -> broken(DiskFile.class, next, "sync", arguments -> true)));
        assertThatThrownBy(() -> suite.syncedBytesSurviveACrashWhileOthersAreWritten(1))
                .isInstanceOf(AssertionError.class);
        assertThatThrownBy(suite::reportsAFailedSyncAndDoesNotRepeatIt).isInstanceOf(AssertionError.class);
    }

    @Test
    void aDiskThatPutsSyncedBytesOfABlockAtRisk() {
        DiskCrashContract suite = disk(files(next -> broken(DiskFile.class, next, "write", arguments -> {
            long position = (long) arguments[1];
            long block = position / 4096 * 4096;
            ByteBuffer before = ByteBuffer.allocate((int) (position - block));
            if (before.hasRemaining() && next.read(before, block) > 0) {
                next.write(ByteBuffer.allocate(before.position()), block);
                next.write(before.flip(), block);
            }
            next.write((ByteBuffer) arguments[0], position);
            return true;
        })));
        assertThatThrownBy(() -> suite.syncedBytesSurviveACrashWhileOthersAreWritten(1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("TEAR");
    }

    @Test
    void aDiskThatDoesNotSyncNames() {
        DiskCrashContract suite = disk(next -> broken(Disk.class, next, "syncDirectory", arguments -> true));
        assertThatThrownBy(suite::linksAndDeletionsAreDurableOnceTheDirectoryIsSynced)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aDiskWhoseHolesAreNotZeros() {
        DiskCrashContract suite = disk(files(next -> broken(DiskFile.class, next, "allocate", arguments -> {
            byte[] filler = new byte[(int) Math.max(0, (long) arguments[0] - next.size())];
            Arrays.fill(filler, (byte) 1);
            next.write(ByteBuffer.wrap(filler), next.size());
            return true;
        })));
        assertThatThrownBy(() -> suite.aFileAgreesWithAnArrayThroughRandomChangesAndRestarts(1))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aDiskWithoutLocks() {
        DiskCrashContract suite = disk(files(next -> broken(DiskFile.class, next, "tryLock", arguments -> true)));
        assertThatThrownBy(suite::locksAFileForOneHolderAtATime).isInstanceOf(AssertionError.class);
    }

    @Test
    void aWalThatDoesNotSync() {
        WalCrashContract suite = wal((disk, next) ->
                WalContract.quoins(files(file -> broken(DiskFile.class, file, "sync", arguments -> true))
                        .apply(disk)));
        assertThatThrownBy(() -> suite.opensToWhatWasAcknowledgedAfterACrashAtEveryOperation(1))
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aWalThatDoesNotLock() {
        WalCrashContract suite =
                wal((disk, next) -> broken(WriteAheadLogs.class, next, "lock", arguments -> (Closeable) () -> {}));
        assertThatThrownBy(suite::onlyOneMemberAtATimeOpensOrLocksALog).isInstanceOf(AssertionError.class);
    }

    @Test
    void aWalThatBeginsAgainAfterDamage() {
        WalCrashContract suite = wal((disk, next) -> broken(WriteAheadLogs.class, next, "open", arguments -> {
            Path log = (Path) arguments[0];
            try {
                return next.open(log, (SnapshotMark) arguments[1]);
            } catch (DamagedLogException e) {
                disk.delete(log);
                return next.create(log, WalContract.metadata());
            }
        }));
        assertThatThrownBy(suite::damageBeforeTheEndIsReportedAndNeverTakenForATornRecord)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void snapshotFilesThatDoNotSyncTheirNames() {
        SnapshotFilesCrashContract suite = snapshots((disk, next) -> new DurableSnapshotFiles(
                broken(Disk.class, disk, "syncDirectory", arguments -> true), new SystemClock()));
        assertThatThrownBy(suite::aCrashAtEveryOperationOfASaveOrPurgeLeavesAWholeSnapshot)
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void snapshotFilesThatPurgeTheOneToKeep() {
        SnapshotFilesCrashContract suite =
                snapshots((disk, next) -> broken(SnapshotFiles.class, next, "purge", arguments -> {
                    next.purge((Path) arguments[0], (int) arguments[1], 0);
                    return true;
                }));
        assertThatThrownBy(() -> suite.agreesWithAListThroughRandomSavesAndPurges(1))
                .isInstanceOf(AssertionError.class);
    }

    /** The body of a broken method. Its result is ignored if the method has none. */
    private interface Body {
        Object run(Object[] arguments) throws IOException;
    }

    private interface Provider<T> {
        T on(Disk disk, T next);
    }

    private static <T> T broken(Class<T> type, T next, String name, Body body) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals(name) ? body.run(arguments) : method.invoke(next, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Wraps each file that a disk opens for writing. */
    private static UnaryOperator<Disk> files(UnaryOperator<DiskFile> wrapper) {
        return next -> {
            Disk creating =
                    broken(Disk.class, next, "create", arguments -> wrapper.apply(next.create((Path) arguments[0])));
            return broken(Disk.class, creating, "open", arguments -> wrapper.apply(next.open((Path) arguments[0])));
        };
    }

    private DiskCrashContract disk(UnaryOperator<Disk> provider) {
        DiskCrashContract suite = new DiskCrashContract() {
            @Override
            protected Disk disk(Disk next) {
                return provider.apply(next);
            }
        };
        suite.root = directory;
        return suite;
    }

    private WalCrashContract wal(Provider<WriteAheadLogs> provider) {
        WalCrashContract suite = new WalCrashContract() {
            @Override
            protected WriteAheadLogs logs(Disk disk, WriteAheadLogs next) {
                return provider.on(disk, next);
            }
        };
        suite.root = directory;
        return suite;
    }

    private SnapshotFilesCrashContract snapshots(Provider<SnapshotFiles> provider) {
        SnapshotFilesCrashContract suite = new SnapshotFilesCrashContract() {
            @Override
            protected SnapshotFiles files(Disk disk, SnapshotFiles next) {
                return provider.on(disk, next);
            }
        };
        suite.root = directory;
        return suite;
    }
}
