package dev.quoin.ctl.offline;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.api.providers.Provider;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.storage.Stores;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.backend.engine.DirectStores;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.ctl.CommandException;
import dev.quoin.env.SystemClock;
import dev.quoin.os.FailureText;
import dev.quoin.os.ShellWords;
import dev.quoin.rpc.etcdserverpb.Metadata;
import dev.quoin.server.offline.CurrentCopy;
import dev.quoin.server.offline.MemberFiles;
import dev.quoin.server.offline.NewCluster;
import dev.quoin.server.offline.OfflineException;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A member's data directory, with the providers that read and write it.
 *
 * <p>Creating one opens nothing, and the directory need not exist.
 */
public final class OfflineMember {

    /** A format of a provider's own shows in this many bytes at the start of a file. */
    private static final int COMPARED_BYTES = 64 << 10;

    /** The disk below all providers. */
    private final Disk local;

    /** The providers of a member that has third parties' ones; else null. */
    private final @Nullable StorageProviders providers;

    private final Disk disk;
    private final Clock clock = new SystemClock();
    private final Path dataDirectory;
    private final Path walDirectory;
    private final AtomicBoolean warned = new AtomicBoolean();
    private volatile @Nullable FileOwners owners;

    /** @param walDirectory null for {@code member/wal} in the data directory */
    public OfflineMember(Disk disk, Path dataDirectory, @Nullable Path walDirectory) {
        this(disk, null, dataDirectory, walDirectory);
    }

    private OfflineMember(
            Disk local, @Nullable StorageProviders providers, Path dataDirectory, @Nullable Path walDirectory) {
        this.local = local;
        this.providers = providers;
        this.disk = providers == null ? local : providers.disk();
        this.dataDirectory = dataDirectory;
        this.walDirectory = walDirectory == null ? memberDirectory().resolve(DataLayout.WAL) : walDirectory;
    }

    /** A directory on this machine's file system, with Quoin's own providers. For a member's, see {@link ProviderOptions#member}. */
    public static OfflineMember at(Path dataDirectory, @Nullable Path walDirectory) {
        return of(new OwnerKeepingDisk(), null, dataDirectory, walDirectory);
    }

    private static OfflineMember of(Disk local, @Nullable StorageProviders providers, Path data, @Nullable Path wal) {
        OfflineMember member = new OfflineMember(local, providers, data, wal);
        if (local instanceof OwnerKeepingDisk keeping) {
            keeping.restoreOwnersWith(member::restoreOwners);
        }
        return member;
    }

    OfflineMember onProviders(ProviderSearch search) throws IOException {
        return search.find(this)
                .map(found -> of(local, found, dataDirectory, walDirectory))
                .orElse(this);
    }

    /** Returns whether a third party's provider reads or writes the files. */
    public boolean hasProviders() {
        return providers != null;
    }

    /** Returns another directory with the same providers, for a copy of this one's data. */
    public OfflineMember copyAt(Path otherData, @Nullable Path otherWal) {
        return of(local, providers, otherData, otherWal);
    }

    /** Makes the member of a new directory wait for the providers that have written it. */
    public void recordProviders(Path newSnapDirectory) throws IOException {
        if (providers != null) {
            MemberFiles.recordProviders(newSnapDirectory, providers.thirdParties());
        }
    }

    /**
     * Returns this directory with the providers that read and write etcd's formats. The store is still read through the member's.
     * Throws if a provider has a file in a format of its own.
     */
    public OfflineMember forEtcd() throws IOException, CommandException {
        if (providers == null) {
            return this;
        }
        for (Path file : files().filesInUse()) {
            if (!Arrays.equals(head(disk, file), head(local, file))) {
                throw new CommandException("etcd cannot read " + file + ", which was written through "
                        + providers.thirdParties().stream()
                                .map(Provider::bundle)
                                .distinct()
                                .collect(Collectors.joining(", "))
                        + "; nothing was changed. Turn that provider off and run 'quoin rewrite' first, or use"
                        + " 'etcdctl snapshot save' and etcd's own restore");
            }
        }
        OfflineMember own = new OfflineMember(local, dataDirectory, walDirectory);
        return of(
                local,
                new StorageProviders(local, own.logs(), own.snapshots(), own.images(), providers.stores(), List.of()),
                dataDirectory,
                walDirectory);
    }

    private static byte[] head(Disk from, Path path) throws IOException {
        try (DiskFile file = from.openReadOnly(path)) {
            return Channels.newInputStream(new FileStart(file)).readNBytes(COMPARED_BYTES);
        }
    }

    /**
     * If this process is root's, the files that it creates here from now on go to the member's user: before a rename puts them into
     * effect, and when it exits, also after a failure or an interrupt. Returns this.
     */
    public OfflineMember keepingOwners() {
        if (FileOwners.ROOT.equals(System.getProperty("user.name"))) {
            try {
                owners = new FileOwners(dataDirectory, walDirectory);
                Runtime.getRuntime().addShutdownHook(new Thread(this::restoreOwners, "quoin-owners"));
            } catch (IOException e) {
                warnOfOwners(e);
            }
        }
        return this;
    }

    /** Does at once what {@link #keepingOwners} does at the exit, for files that a running member is about to open. */
    public void restoreOwners() {
        FileOwners known = owners;
        try {
            if (known != null) {
                known.restore();
            }
        } catch (IOException e) {
            warnOfOwners(e);
        }
    }

    /** Throws if a third party's provider has written files that these providers cannot read. Returns this. */
    public OfflineMember requireReadable() throws IOException, CommandException {
        requireFinished();
        if (disk.exists(snapDirectory().resolve(DataLayout.PROVIDERS))) {
            Optional<String> problem = files().foreignFiles(readers(), v2Stores(), running());
            if (problem.isPresent()) {
                throw new CommandException(problem.get());
            }
        }
        return this;
    }

    /** Returns the journal of the change that puts a new member directory and WAL in place. */
    public Path journal() {
        return dataDirectory.resolve(DataLayout.MEMBER_JOURNAL);
    }

    /** Throws while there is a {@link #journal}. A tool does not finish it, because it may run as root on the files of another user. */
    public void requireFinished() throws IOException {
        if (disk.exists(journal())) {
            throw new IOException("an interrupted etcdutl has left its complete result in " + dataDirectory
                    + "; start the member with Quoin, which puts it in place");
        }
    }

    private void warnOfOwners(IOException cause) {
        if (warned.getAndSet(true)) {
            return;
        }
        System.err.println("Warning: cannot keep the owner of the files in " + dataDirectory + " ("
                + FailureText.of(cause) + "); give them to the member's user with: chown -R USER "
                + ShellWords.quote(dataDirectory.toString()));
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    public Path memberDirectory() {
        return dataDirectory.resolve(DataLayout.MEMBER);
    }

    public Path snapDirectory() {
        return memberDirectory().resolve(DataLayout.SNAP);
    }

    public Path walDirectory() {
        return walDirectory;
    }

    /** The files of the WAL, oldest first; empty if there is none. */
    public List<Path> walSegments() throws IOException {
        return WalHeader.segments(disk, walDirectory).stream()
                .map(walDirectory::resolve)
                .toList();
    }

    /** See {@link MemberFiles#logContinues}. */
    public boolean logContinues(long applied, long commit) throws IOException {
        return files().logContinues(applied, commit);
    }

    public Disk disk() {
        return disk;
    }

    public Clock clock() {
        return clock;
    }

    /** WAL segments. */
    public WriteAheadLogs logs() {
        return providers == null ? new SegmentedLogs(disk, clock) : providers.logs();
    }

    /** {@code .snap} files. */
    public SnapshotFiles snapshots() {
        return providers == null ? new DurableSnapshotFiles(disk, clock) : providers.snapshots();
    }

    /** bbolt files. */
    public DatabaseImages images() {
        return providers == null ? new BboltImages(disk) : providers.images();
    }

    Stores stores() {
        return providers == null ? new DirectStores() : providers.stores();
    }

    /** The v2 store, which is the payload of a {@code .snap} file. */
    public V2Stores v2Stores() {
        return new ReplicatedTrees(clock);
    }

    /** The v2 tree of a snapshot. It is empty without a snapshot, and for one that came from etcd 3.8. */
    public V2Store tree(Optional<StoredSnapshot> snapshot) throws IOException {
        return snapshot.isPresent() && MemberFiles.hasTree(snapshot.get())
                ? v2Stores().recover(snapshot.get().data())
                : v2Stores().create();
    }

    /** Applies the v2 requests for keys, users and roles among the entries, as the member did. */
    public void replay(V2Store tree, List<Entry> entries) throws IOException {
        files().replay(tree, entries);
    }

    public Path checkpoint(long index) {
        return files().checkpoint(index);
    }

    /** Where {@code etcdutl rebuild} leaves another member's database. */
    public Path fetchedDatabase() {
        return snapDirectory().resolve(DataLayout.FETCHED_DATABASE);
    }

    public Path backendDirectory() {
        return snapDirectory().resolve(DataLayout.BACKEND);
    }

    private MemberFiles files() {
        return new MemberFiles(disk, dataDirectory, walDirectory);
    }

    /** Why the member is fenced; empty if it is not. Refuses the directory of a newer release. */
    public String fence() throws IOException {
        return files().fence();
    }

    /** Whether the WAL lacks entries that the member has acknowledged. */
    public boolean hasLostEntries() throws IOException {
        return files().hasLostEntries();
    }

    /** For a directory that goes back to etcd. */
    public void deleteState() throws IOException {
        files().deleteState();
    }

    /** The newest snapshot that the WAL has a record of. */
    public Optional<StoredSnapshot> newestSnapshot() throws IOException {
        return files().newestSnapshot(readers());
    }

    /** See {@link MemberFiles#currentCopy}. */
    public CurrentCopy currentCopy(boolean withLog) throws IOException, CommandException {
        try {
            return files().currentCopy(readers(), withLog);
        } catch (OfflineException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
    }

    private MemberFiles.Readers readers() {
        return new MemberFiles.Readers(logs(), snapshots(), images(), backend());
    }

    /** The backend, on whichever installed engine the directory's marker names. */
    public ActiveBackend backend() {
        return OfflineBackend.ofMember(disk, stores(), dataDirectory);
    }

    /** Member ID and cluster ID, also while the member runs; empty if there is no readable WAL. */
    public Optional<Metadata> identity() throws IOException {
        return WalHeader.read(disk, walDirectory);
    }

    /** Whether another process holds the WAL's lock. Do not call it with the WAL open: that would release the lock. */
    public boolean running() throws IOException {
        for (String segment : WalHeader.segments(disk, walDirectory)) {
            try (DiskFile file = disk.open(walDirectory.resolve(segment))) {
                if (!file.tryLock()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** See {@link NewCluster#of}. The commands must not catch the server's exceptions, because a distribution may lack that bundle. */
    public static NewCluster newCluster(String name, String initialCluster, String peerUrls, String token)
            throws CommandException {
        try {
            return NewCluster.of(name, initialCluster, peerUrls, token);
        } catch (OfflineException e) {
            throw new CommandException(String.valueOf(e.getMessage()), e);
        }
    }
}
