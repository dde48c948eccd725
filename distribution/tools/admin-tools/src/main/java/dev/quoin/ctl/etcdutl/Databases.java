package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.StoredImage;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.server.offline.CurrentCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds, opens and replaces a member's database without its WAL. */
final class Databases {
    private static final Path IN_DATA_DIRECTORY = Path.of(DataLayout.MEMBER, DataLayout.SNAP, DataLayout.ETCD_DATABASE);

    private Databases() {}

    static boolean isQuoin(OfflineMember member) {
        return member.disk().exists(member.backendDirectory().resolve(DataLayout.BACKEND_MARKER));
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
        CurrentCopy plan = StoredState.plan(member.keepingOwners().requireReadable(), false);
        String advice = "; for the latest data, start the member and use 'etcdctl snapshot save'";
        Path checkpoint = plan.checkpoint();
        if (plan.store() == null && checkpoint == null) {
            throw new CommandException("the backend is in memory and has no checkpoint" + advice);
        }
        if (checkpoint != null) {
            warnings.accept("Warning: the backend is in memory, so this is its last checkpoint, "
                    + checkpoint.getFileName() + advice);
        }
        return StoredState.of(member, plan);
    }

    /** Reads a file back before it replaces the data that it was written from. */
    static void verify(OfflineMember member, Path file, BackendSnapshot source) throws IOException {
        try (BackendSnapshot written = member.images().readVerified(file)) {
            if (!CurrentCopy.same(source, written)) {
                throw new IOException(file + " differs from what was written; nothing was changed. Check the disk");
            }
        }
    }

    /** The buckets that a copy would lack. */
    static List<String> unknownBuckets(@Nullable BackendSnapshot database) {
        return database instanceof StoredImage image ? image.unknownBuckets() : List.of();
    }

    /** Replaces a bbolt file atomically. If {@code old} reads a bbolt file, this method closes it. */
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
            verify(member, part, edited);
            if (old instanceof StoredImage) {
                // Windows does not replace a file that is open.
                old.close();
            }
            disk.rename(part, file);
        } finally {
            disk.delete(part);
        }
        disk.syncDirectory(member.snapDirectory());
    }
}
