package dev.quoin.ctl.etcdutl;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.StoredImage;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.ctl.offline.ProviderOptions;
import dev.quoin.server.offline.CurrentCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds, opens and replaces a member's database. */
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
     * The data directory that a path is, or whose {@code member/snap/db}. In a directory of Quoin's, that name stands for the
     * backend, so that scripts which name the file work.
     */
    static Optional<Path> dataDirectoryOf(Path path) {
        Path absolute = path.toAbsolutePath().normalize();
        if (Files.isDirectory(path)) {
            return Optional.of(path);
        }
        return absolute.endsWith(IN_DATA_DIRECTORY)
                ? Optional.of(absolute.resolve("../../..").normalize())
                : Optional.empty();
    }

    /** Returns the providers that read a path: the member's for one of its own files, and Quoin's for a user's snapshot. */
    static OfflineMember readerOf(Path path, @Nullable Path walDirectory, ProviderOptions providers)
            throws IOException {
        Optional<Path> data = dataDirectoryOf(path);
        if (data.isPresent()) {
            return providers.member(data.get(), walDirectory);
        }
        Path parent = path.toAbsolutePath().resolve("..").normalize();
        // A path that is no directory has no store, so only the providers are taken.
        return parent.endsWith(Path.of(DataLayout.MEMBER, DataLayout.SNAP))
                        && !path.toString().endsWith(".imported")
                ? providers.member(parent.resolve("../..").normalize(), null).copyAt(path, null)
                : OfflineMember.at(path, null);
    }

    /** Opens a bbolt file, or the store of a data directory, through its {@link #readerOf reader}. The result has a database. */
    static StoredState openWithoutLog(Path path, OfflineMember member) throws IOException, CommandException {
        if (!isQuoin(member)) {
            Path file = Files.isDirectory(path) ? etcdFile(member) : path;
            return StoredState.isCheckpoint(file.getFileName().toString())
                    ? StoredState.ofCheckpoint(member.images(), file)
                    : new StoredState(member.images().read(file), null);
        }
        CurrentCopy plan = StoredState.plan(member.keepingOwners().requireReadable(), false);
        if (plan.store() == null && plan.checkpoint() == null) {
            throw new CommandException("the backend is in memory and has no checkpoint, so only the WAL holds the data;"
                    + " start the member and use 'etcdctl snapshot save'");
        }
        return StoredState.of(member, plan);
    }

    static void warnOfUnknownBuckets(@Nullable BackendSnapshot database, Consumer<String> warnings) {
        for (String bucket : unknownBuckets(database)) {
            warnings.accept("Warning: the bucket \"" + bucket + "\" is not etcd's, and is left out");
        }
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
