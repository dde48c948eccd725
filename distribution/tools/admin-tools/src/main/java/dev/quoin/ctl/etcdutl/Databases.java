package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.BackendSnapshot.Cursor;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.StoredImage;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds, opens and replaces a member's database without its WAL. */
final class Databases {
    private static final Path IN_DATA_DIRECTORY = Path.of("member", "snap", "db");

    private Databases() {}

    static boolean isQuoin(OfflineMember member) {
        return member.disk().exists(member.snapDirectory().resolve("backend").resolve("active"));
    }

    static Path etcdFile(OfflineMember member) {
        return member.dataDirectory().resolve(IN_DATA_DIRECTORY);
    }

    /**
     * Opens a bbolt file or a data directory. In a directory of Quoin's, {@code member/snap/db} stands for the backend, so
     * that scripts which name that file work. The result has a database.
     */
    static StoredState open(Path path, Consumer<String> warnings) throws IOException, CommandException {
        Path absolute = path.toAbsolutePath().normalize();
        boolean directory = Files.isDirectory(path);
        OfflineMember member =
                OfflineMember.at(directory ? path : absolute.resolve("../../..").normalize(), null);
        if (!(directory || absolute.endsWith(IN_DATA_DIRECTORY)) || !isQuoin(member)) {
            Path file = directory ? etcdFile(member) : path;
            return StoredState.isCheckpoint(file.getFileName().toString())
                    ? StoredState.ofCheckpoint(member.images(), file)
                    : new StoredState(member.images().read(file), null);
        }
        StoppedMember.requireStopped(member);
        requireImported(member);
        Path snap = member.snapDirectory();
        if (member.backend().durable(snap)) {
            return StoredState.ofStore(member.backend(), snap, Optional.empty());
        }
        String advice = "; for the latest data, start the member and use 'etcdctl snapshot save'";
        String checkpoint = newestCheckpoint(member)
                .orElseThrow(() -> new CommandException("the backend is in memory and has no checkpoint" + advice));
        warnings.accept("Warning: the backend is in memory, so this is its last checkpoint, " + checkpoint + advice);
        return StoredState.ofCheckpoint(member.images(), snap.resolve(checkpoint));
    }

    /** A first start that ended before its import leaves an empty backend or an old checkpoint, which must not be taken for the data. */
    static void requireImported(OfflineMember member) throws IOException, CommandException {
        Path database = etcdFile(member);
        if (isQuoin(member) && member.disk().exists(database) && Files.size(database) > 0 && awaitsImport(member)) {
            throw new CommandException(
                    database + " has not been imported yet; nothing was changed. Start the member once"
                            + " to import it, or, to stay with etcd, delete "
                            + member.snapDirectory().resolve("backend"));
        }
    }

    private static boolean awaitsImport(OfflineMember member) throws IOException {
        Path snap = member.snapDirectory();
        if (member.backend().durable(snap)) {
            try (StateStore store = member.backend().open(snap)) {
                return StoredState.index(store) == 0;
            }
        }
        Optional<String> checkpoint = newestCheckpoint(member);
        if (checkpoint.isEmpty()) {
            return true;
        }
        // The checkpoint may be from before etcd last ran here. An interrupted write-back leaves the same data in both.
        DatabaseImages images = member.images();
        try (BackendSnapshot own = images.readVerified(snap.resolve(checkpoint.get()));
                BackendSnapshot etcd = images.read(etcdFile(member))) {
            long ahead = StoredState.index(etcd) - StoredState.index(own);
            return ahead > 0 || (ahead == 0 && !samePairs(etcd, own));
        } catch (DamagedImageException e) {
            // The member says what it needs.
            return true;
        }
    }

    private static Optional<String> newestCheckpoint(OfflineMember member) throws IOException {
        return member.disk().list(member.snapDirectory()).stream()
                .filter(StoredState::isCheckpoint)
                .max(Comparator.naturalOrder());
    }

    private static boolean samePairs(BackendSnapshot one, BackendSnapshot other) throws IOException {
        for (Bucket bucket : Bucket.values()) {
            try (Cursor left = one.scan(bucket, new byte[0], null);
                    Cursor right = other.scan(bucket, new byte[0], null)) {
                while (left.next()) {
                    if (!right.next()
                            || !Arrays.equals(left.key(), right.key())
                            || !Arrays.equals(left.value(), right.value())) {
                        return false;
                    }
                }
                if (right.next()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The buckets that a copy would lack. */
    static List<String> unknownBuckets(@Nullable BackendSnapshot database) {
        return database instanceof StoredImage image ? image.unknownBuckets() : List.of();
    }

    /** Replaces a bbolt file atomically. */
    static void replace(
            OfflineMember member, Path file, @Nullable BackendSnapshot old, EditedDatabase edited, Progress progress)
            throws IOException, CommandException {
        if (!unknownBuckets(old).isEmpty()) {
            throw new CommandException(file + " has buckets that etcd does not write, " + unknownBuckets(old)
                    + ", which would be lost; nothing was changed");
        }
        Disk disk = member.disk();
        // etcd deletes files of this name when it starts.
        Path part = file.resolveSibling("db.tmp.etcdutl");
        disk.delete(part);
        try {
            edited.write(
                    member, part, StoredState.isCheckpoint(file.getFileName().toString()), progress);
            disk.rename(part, file);
        } finally {
            disk.delete(part);
        }
        disk.syncDirectory(member.snapDirectory());
    }
}
