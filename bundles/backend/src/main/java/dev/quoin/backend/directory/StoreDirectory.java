package dev.quoin.backend.directory;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.backend.engine.Examination;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.size.MeasuredBackend;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.errors.SafeCaller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code member/snap/backend}: the marker and the directories of the stores. */
public final class StoreDirectory {

    private static final Logger log = LoggerFactory.getLogger(StoreDirectory.class);

    public static final String FOLDER = DataLayout.BACKEND;
    static final String MARKER = DataLayout.BACKEND_MARKER;
    private static final String NEW_MARKER = "active.tmp";
    private static final String STORE_NAME = ".+-[0-9]+";

    /** What a member leaves behind. Anything else, such as an operator's copy of a store, is not the member's to delete. */
    private static final String LEFTOVER_NAME = STORE_NAME + "(\\.tee|\\.synced)?|" + Examination.SCRATCH + ".*";

    /** The stores that a copier of this process may still write or delete. One that hangs in its engine outlasts its migration. */
    private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

    /** A marker is four short lines; a longer file is damaged. */
    private static final int MARKER_BYTES_MAX = 4096;

    private final Disk disk;
    private final Path snapDirectory;
    private final Path root;

    public StoreDirectory(Disk disk, Path snapDirectory) {
        this.disk = disk;
        this.snapDirectory = snapDirectory;
        this.root = snapDirectory.resolve(FOLDER);
    }

    /** The directory in which a member will open its store; the default data directory is {@code <name>.etcd}. */
    public static StoreDirectory ofMember(Disk disk, String dataDirectory, String name) {
        String root = dataDirectory.isEmpty() ? name + ".etcd" : dataDirectory;
        return new StoreDirectory(disk, Path.of(root, DataLayout.MEMBER, DataLayout.SNAP));
    }

    public Disk disk() {
        return disk;
    }

    /** Returns the free bytes of the disk. Unknown free space is no reason to refuse anything, so it counts as unlimited. */
    public long usableBytes() {
        try {
            return disk.usableBytes(root);
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    public Path path(String directory) {
        return root.resolve(directory);
    }

    public boolean holds(Marker marker) {
        return disk.exists(path(marker.directory()));
    }

    /** Whether a store was begun in the marker's directory; discarding one leaves an empty directory. */
    public boolean begun(Marker marker) throws BackendException {
        try {
            return !disk.list(path(marker.directory())).isEmpty();
        } catch (IOException e) {
            throw failed("list", path(marker.directory()), e);
        }
    }

    public void create() throws BackendException {
        try {
            if (!disk.exists(root)) {
                disk.createDirectories(root);
                disk.syncDirectory(snapDirectory);
            }
        } catch (IOException e) {
            throw failed("make", root, e);
        }
    }

    /** The marker, or null if there is none. */
    @Nullable
    public Marker marker() throws BackendException {
        Path file = root.resolve(MARKER);
        if (!disk.exists(file)) {
            return null;
        }
        try (DiskFile open = disk.openReadOnly(file)) {
            if (open.size() > MARKER_BYTES_MAX) {
                throw new DamagedStoreException("the backend marker is damaged");
            }
            ByteBuffer bytes = ByteBuffer.allocate((int) open.size());
            while (bytes.hasRemaining() && open.read(bytes, bytes.position()) > 0) {
                // A read may give less than was asked for.
            }
            return Marker.decode(bytes.array());
        } catch (BackendException e) {
            throw e;
        } catch (IOException e) {
            throw failed("read", file, e);
        }
    }

    /** The marker, or null if there is none or it is damaged. */
    @Nullable
    public Marker intactMarker() throws BackendException {
        try {
            return marker();
        } catch (DamagedStoreException e) {
            return null;
        }
    }

    /** Whether there are stores without a marker, other than a first one whose creation was interrupted. */
    public boolean markerLost() throws BackendException {
        List<String> names = names();
        return !names.contains(NEW_MARKER) && names.stream().anyMatch(name -> name.matches(STORE_NAME));
    }

    /** A name {@code <engine>-<generation>} that no directory has yet. */
    public String unusedName(String engine) throws BackendException {
        List<String> names = names();
        long generation = Marker.FIRST_GENERATION;
        while (names.contains(engine + "-" + generation)) {
            generation++;
        }
        return engine + "-" + generation;
    }

    /** Returns this name for a new store, or the first later generation that no copier has claimed. */
    public String unclaimed(String name) throws BackendException {
        Marker marker = new Marker(name, "");
        return CLAIMED.contains(path(name)) ? unclaimed(marker.next(marker.engine())) : name;
    }

    /** Keeps a name from being used for another store, until the returned task is run. */
    public Runnable claim(String name) {
        CLAIMED.add(path(name));
        return () -> CLAIMED.remove(path(name));
    }

    private List<String> names() throws BackendException {
        try {
            return disk.list(root);
        } catch (IOException e) {
            throw failed("list", root, e);
        }
    }

    /** Opens an engine in a directory that is not open yet, and creates the directory if it is missing. */
    public OpenEngine open(GuardedFactory factory, String directory) throws BackendException {
        try {
            if (!factory.isTrusted() && usableBytes() >= Examination.DISK_BYTES) {
                examine(factory);
            }
        } catch (NoSpaceException e) {
            log.debug("the examination ran out of space", e);
        }
        if (!factory.isTrusted()) {
            // A member on a full disk must start, so that its store can be compacted.
            log.warn("the disk is too full to examine the storage engine {}; using it as it is", factory.name());
        }
        return open(factory, directory, true);
    }

    /** Examines an engine unless it is trusted, which it is once it has passed. */
    public void examine(GuardedFactory factory) throws BackendException {
        if (!factory.isTrusted()) {
            Examination.run(factory, disk, root);
            factory.trust();
        }
    }

    /** Opens a closed copy of the store again. It keeps the spilled records of a transaction, whose other batches will follow. */
    public OpenEngine reopen(OpenEngine closed) throws BackendException {
        return open(closed.factory, closed.directory, false);
    }

    private OpenEngine open(GuardedFactory factory, String directory, boolean rollBack) throws BackendException {
        Path path = path(directory);
        if (factory.durable() && !disk.exists(path)) {
            make(path);
        }
        checkReadable(path);
        try {
            Backend guarded = factory.open(path, disk);
            return SafeCaller.closeOnFailure(guarded, () -> {
                SyncedBatches synced = synced(directory);
                MeasuredBackend engine = MeasuredBackend.wrap(
                        LongKeys.wrap(SplittingBackend.wrap(guarded), factory.keyBytesMax()), synced.read());
                if (rollBack) {
                    SpilledRecords.rollBack(engine);
                }
                return new OpenEngine(factory, engine, directory, synced);
            });
        } catch (BackendException e) {
            // A subclass states its reason. Engines throw the plain class for damage and for I/O errors alike.
            throw e.getClass() == BackendException.class
                    ? DamagedStoreException.classify(String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private SyncedBatches synced(String directory) {
        return new SyncedBatches(disk, path(directory + SyncedBatches.SUFFIX));
    }

    /** An engine may take a file that it cannot read for a missing or torn one, and cut its store back. */
    private void checkReadable(Path store) throws BackendException {
        try {
            for (String name : disk.list(store)) {
                Path file = store.resolve(name);
                // Not opened: closing a lock file would release this process's lock on it.
                if (Files.exists(file) && !Files.isReadable(file)) {
                    throw new AccessDeniedException(file.toString(), null, "permission denied");
                } else if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    checkReadable(file);
                }
            }
        } catch (BackendException e) {
            throw e;
        } catch (IOException e) {
            throw failed("read", store, e);
        }
    }

    /** Creates a store's directory with hard links to the files in {@code files}. */
    public void link(Path files, String directory) throws BackendException {
        Path path = path(directory);
        make(path);
        try {
            for (String name : disk.list(files)) {
                disk.link(files.resolve(name), path.resolve(name));
            }
            disk.syncDirectory(path);
        } catch (IOException e) {
            throw failed("link the files of " + files + " into", path, e);
        }
    }

    private void make(Path path) throws BackendException {
        try {
            disk.createDirectories(path);
            disk.syncDirectory(root);
        } catch (IOException e) {
            throw failed("make", path, e);
        }
    }

    /**
     * First step towards a new marker, which can fail without harm: everything in the new directory and the marker's
     * bytes become durable, under another name.
     */
    public void prepare(OpenEngine engine, Marker marker) throws BackendException {
        sync(engine);
        write(marker);
    }

    /** Makes everything in an engine's directory durable. */
    public void sync(OpenEngine engine) throws BackendException {
        engine.backend.sync();
        try {
            if (disk.exists(path(engine.directory))) {
                // A wrapper of the stores may have given the engine a subdirectory.
                for (String name : disk.list(path(engine.directory))) {
                    if (Files.isDirectory(path(engine.directory).resolve(name))) {
                        disk.syncDirectory(path(engine.directory).resolve(name));
                    }
                }
                disk.syncDirectory(path(engine.directory));
            }
        } catch (IOException e) {
            throw failed("sync", path(engine.directory), e);
        }
    }

    /** Writes a marker durably under the temporary name; {@link #activate} puts it into effect. */
    public void write(Marker marker) throws BackendException {
        Path temporary = root.resolve(NEW_MARKER);
        try {
            disk.delete(temporary);
            try (DiskFile file = disk.create(temporary)) {
                file.write(ByteBuffer.wrap(marker.encode()), 0);
                file.sync();
            }
        } catch (IOException e) {
            throw failed("write", temporary, e);
        }
    }

    /** Second step: the prepared marker takes effect. After a failure it is unknown which marker the next start will find. */
    public void activate() throws BackendException {
        Path file = root.resolve(MARKER);
        try {
            disk.rename(root.resolve(NEW_MARKER), file);
            disk.syncDirectory(root);
        } catch (IOException e) {
            throw failed("replace", file, e);
        }
    }

    /** Removes whatever the marker does not name: what an interrupted switch left. */
    public void removeLeftovers(@Nullable Marker marker) throws BackendException {
        try {
            for (String name : disk.list(root)) {
                boolean inUse = marker != null
                        && (name.equals(marker.directory()) || name.equals(marker.directory() + SyncedBatches.SUFFIX));
                if (!inUse && name.matches(LEFTOVER_NAME)) {
                    disk.delete(root.resolve(name));
                }
            }
            // Last, for markerLost().
            if (disk.exists(root.resolve(NEW_MARKER))) {
                disk.delete(root.resolve(NEW_MARKER));
            }
        } catch (IOException e) {
            throw failed("tidy", root, e);
        }
    }

    /** Deletes a store's directory piece by piece, so as not to stall the requests that are served meanwhile. */
    public void remove(String name) throws BackendException {
        try {
            disk.delete(synced(name).file());
            disk.discard(path(name));
        } catch (IOException e) {
            throw failed("remove", path(name), e);
        }
    }

    /**
     * Deletes the store, but keeps the choice of its engine in a marker for an empty next generation. Without a readable marker
     * nothing is kept.
     */
    public void discard(@Nullable Marker marker, boolean durable) throws BackendException {
        try {
            if (!disk.exists(root)) {
                return;
            }
            if (marker == null) {
                disk.delete(root.resolve(MARKER));
                disk.syncDirectory(root);
                removeLeftovers(null);
                return;
            }
            Marker empty = new Marker(unclaimed(marker.next(marker.engine())), marker.configured());
            remove(empty.directory());
            if (durable) {
                disk.createDirectories(path(empty.directory()));
            }
            write(empty);
            activate();
            removeLeftovers(empty);
        } catch (IOException e) {
            throw failed("discard", root, e);
        }
    }

    private static BackendException failed(String what, Path path, IOException e) {
        return new BackendException("cannot " + what + " " + path + ": " + e.getMessage(), e);
    }
}
