package dev.quoin.server.providers;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.StoredMembership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tests whether providers can read the files that others have written. If they cannot, the files stay as they were. */
public record DataCheck(
        DataDirectory directory,
        WriteAheadLogs logs,
        @Nullable LogReaders readers,
        SnapshotFiles snapshots,
        DatabaseImages images,
        V2Stores trees) {

    private static final String BROKEN = ".broken";

    /** Only the newest entries are compared. */
    private static final long HEAP_BYTES_MAX = MemoryShare.LOG_CACHE.bytes();

    /** The services whose providers decide what is in the files that this class reads. */
    private static final Set<CoreService> STORING = Set.of(
            CoreService.DISK,
            CoreService.WAL,
            CoreService.SNAPSHOT_FILES,
            CoreService.DATABASE_IMAGES,
            CoreService.V2_STORE);

    /** Says what the providers do not find. */
    static final class LessException extends IOException {
        private static final long serialVersionUID = 1;

        LessException(String message) {
            super(message);
        }
    }

    /**
     * For the offline tools: returns why their providers cannot read what third parties have written.
     *
     * @param running whether the member has locked the log, so that only its snapshot can be read
     */
    public Optional<String> foreignFiles(boolean running) throws IOException {
        ProviderRecord record = new ProviderFiles(directory.snap()).read().orElse(ProviderRecord.NONE);
        List<ThirdParty> writers = record.last().stream()
                .filter(provider -> STORING.contains(provider.service()))
                .toList();
        if (writers.isEmpty()) {
            return Optional.empty();
        }
        Set<CoreService> services = running
                ? Set.of(CoreService.SNAPSHOT_FILES)
                : writers.stream().map(ThirdParty::service).collect(Collectors.toSet());
        return problem(services, record.left(), 0)
                .map(problem -> directory.root() + " was written through "
                        + writers.stream().map(ThirdParty::bundle).distinct().collect(Collectors.joining(", "))
                        + ", and the providers of this command cannot read it: " + problem
                        + ". Nothing was changed. Use etcdctl on the running member, or replace the member if its data is"
                        + " damaged");
    }

    /** Returns whether the directory has a log in etcd's format, whatever the providers say. */
    boolean hasSegments() throws IOException {
        return ProviderFiles.names(directory.wal()).stream().anyMatch(name -> name.endsWith(".wal"));
    }

    /**
     * Returns what the providers of some services do not find.
     *
     * @param applied the store's index, which the log must reach
     */
    Optional<String> problem(Set<CoreService> services, Holdings left, long applied) throws IOException {
        List<Path> brokenBefore = broken();
        try {
            read(services, left, applied);
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            // A provider renames a snapshot that it cannot read, and cuts off the end of a log after it has kept a
            // copy.
            for (Path file : broken()) {
                if (!brokenBefore.contains(file)) {
                    String name = file.toString();
                    FileOperations.rename(file, Path.of(name.substring(0, name.length() - BROKEN.length())));
                    FileOperations.syncDirectory(file.resolveSibling("."));
                }
            }
            return Optional.of(FailureText.of(e));
        }
    }

    private List<Path> broken() throws IOException {
        return Stream.concat(files(directory.wal()), files(directory.snap()))
                .filter(file -> file.toString().endsWith(BROKEN))
                .toList();
    }

    private static Stream<Path> files(Path directory) throws IOException {
        return ProviderFiles.names(directory).stream().map(directory::resolve);
    }

    private void read(Set<CoreService> services, Holdings left, long applied) throws IOException {
        if (!logs.exists(directory.wal())) {
            throw new LessException("there is no log in " + directory.wal());
        }
        if (services.stream().noneMatch(STORING::contains)) {
            return;
        }
        boolean disk = services.contains(CoreService.DISK);
        SnapshotMark mark = logs.newestMark(directory.wal()).orElse(SnapshotMark.NONE);
        if (mark.index() > 0) {
            readSnapshot(mark, services.contains(CoreService.V2_STORE));
        }
        if (disk || services.contains(CoreService.DATABASE_IMAGES)) {
            readCheckpoint();
        }
        if (disk || services.contains(CoreService.WAL)) {
            SnapshotMark from = new SnapshotMark(mark.index(), mark.term(), null);
            try (WriteAheadLog log = readers == null
                    ? logs.open(directory.wal(), from)
                    : readers.openStreaming(logs, directory.wal(), from, HEAP_BYTES_MAX)) {
                compare(log.takeContent(), mark, left.log(), applied);
            }
        }
    }

    private void readSnapshot(SnapshotMark mark, boolean withTree) throws IOException {
        StoredSnapshot snapshot = snapshots
                .newestStored(directory.snap(), List.of(mark))
                .orElseThrow(() -> new LessException("the snapshot at index " + mark.index() + " cannot be read"));
        if (withTree && !StoredMembership.lacksTree(snapshot.data())) {
            var tree = trees.recover(snapshot.data());
            if (new Membership(() -> tree).members().isEmpty()
                    && !snapshot.metadata().confState().voters().isEmpty()) {
                throw new LessException("the v2 store of the snapshot at index " + mark.index() + " has no members");
            }
        }
    }

    private void readCheckpoint() throws IOException {
        Optional<String> newest = ProviderFiles.names(directory.snap()).stream()
                .filter(name -> name.matches(DataLayout.CHECKPOINT_PATTERN))
                .max(Comparator.naturalOrder());
        if (newest.isPresent()) {
            try (BackendSnapshot image = images.read(directory.snap().resolve(newest.get()))) {
                var unused = ConsistentIndex.read(image);
            }
        }
    }

    private static void compare(LogContent content, SnapshotMark mark, Holdings.Log left, long applied)
            throws LessException {
        List<Entry> entries = content.entries();
        Entry last = entries.isEmpty() ? Entry.empty(mark.term(), mark.index()) : entries.get(entries.size() - 1);
        LogPosition end = new LogPosition(last.term(), last.index());
        if (!end.isAtLeast(new LogPosition(left.entryTerm(), left.index())) || end.index() < applied) {
            throw new LessException(
                    "the log ends at index " + end.index() + ", and had reached " + Math.max(left.index(), applied));
        }
        long place = entries.size() - 1 - (last.index() - left.index());
        if (place >= 0 && place < entries.size()) {
            Entry entry = entries.get((int) place);
            if (entry.term() == left.entryTerm() && Holdings.Log.checksum(entry) != left.checksum()) {
                throw new LessException("the entry at index " + left.index() + " is not the one that was written");
            }
        }
        HardState state = content.hardState();
        if (state.term() < left.term()
                || (state.term() == left.term() && left.vote() != 0 && state.vote() != left.vote())) {
            throw new LessException("the log lacks the member's vote in term " + left.term());
        }
    }
}
