package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the state by a snapshot that the leader sent. Its database, its {@code .snap} file and the WAL's snapshot
 * record are durable already. After a crash at any point, the next start finds the store behind the snapshot, and
 * imports the database itself.
 */
public final class SnapshotInstall implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstall.class);

    /** How long reads of the replaced state may continue. */
    private static final long READERS_MILLIS = 10_000;

    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final MvccOptions options;
    private final ReceivedDatabases databases;
    private final SnapshotTrees trees;
    private final Checkpoints checkpoints;
    private final CurrentState current;
    private final Authorizer auth;
    private final SnapshotChecks checks;
    private final MemberExecutors.Timer timer;
    private volatile boolean underWay;
    private final List<Replaced> former = new ArrayList<>();

    /** The parts of a replaced state that must be closed. Its v2 tree is left to the garbage collector. */
    private record Replaced(StateStore store, MvccStore keyValues) {}

    public SnapshotInstall(
            DataDirectory directory,
            MemberDependencies dependencies,
            MvccOptions options,
            ReceivedDatabases databases,
            SnapshotTrees trees,
            Checkpoints checkpoints,
            CurrentState current,
            Authorizer auth,
            SnapshotChecks checks) {
        this.checks = checks;
        this.auth = auth;
        this.directory = directory;
        this.dependencies = dependencies;
        this.options = options;
        this.databases = databases;
        this.trees = trees;
        this.checkpoints = checkpoints;
        this.current = current;
        this.timer = dependencies.executors().timer("quoin-former-state");
    }

    /** Replaces the v2 tree, the store and the key index. The old state answers reads until then. The apply thread. */
    public void install(Snapshot snapshot) throws IOException {
        underWay = true;
        replace(snapshot);
        underWay = false;
    }

    private void replace(Snapshot snapshot) throws IOException {
        LOG.atInfo()
                .addKeyValue("incoming-leader-snapshot-index", snapshot.index())
                .log("applying snapshot");
        State next = open(snapshot.index(), dependencies.v2stores().recover(trees.of(snapshot)));
        try {
            checks.checkStore(next.store());
            // Before the switch, so that the new keys are never read with the old permissions.
            auth.reload(current.get().store(), next.store());
            dependencies.backend().activate(next.store());
        } catch (IOException | RuntimeException e) {
            next.keyValues().close();
            next.store().close();
            throw e;
        }
        retire(current.replace(next));
        databases.taken(snapshot.index(), checkpoints);
        trees.discardUpTo(snapshot.index());
        LOG.atInfo()
                .addKeyValue("incoming-leader-snapshot-index", snapshot.index())
                .addKeyValue("incoming-leader-snapshot-term", snapshot.term())
                .log("applied snapshot");
    }

    private State open(long index, V2Store tree) throws IOException {
        CopiedFiles files = databases.files(index);
        StateStore next = files == null
                ? dependencies.backend().openNext(directory.snap())
                : dependencies.backend().openNext(directory.snap(), files);
        try {
            return new State(next, tree, files == null ? imported(index, next) : adopted(index, next));
        } catch (IOException | RuntimeException e) {
            next.close();
            throw e;
        }
    }

    private MvccStore imported(long index, StateStore next) throws IOException {
        try (BackendSnapshot image = databases.open(index)) {
            return ImageImport.copy(
                    image, next, records -> dependencies.keyValues().open(next, options, records));
        }
    }

    private MvccStore adopted(long index, StateStore next) throws IOException {
        ReceivedDatabases.checkReached(ConsistentIndex.read(next), index);
        try (DiskFile keyIndex = databases.keyIndex(index)) {
            return dependencies.keyValues().open(next, options, new FileStart(keyIndex));
        }
    }

    /** Whether a snapshot is being installed. Any thread. */
    public boolean underWay() {
        return underWay;
    }

    /** Closes the replaced states. */
    @Override
    public void close() {
        timer.close();
        closeFormer();
    }

    private void retire(State replaced) {
        synchronized (former) {
            former.add(new Replaced(replaced.store(), replaced.keyValues()));
        }
        timer.after(READERS_MILLIS, this::closeFormer);
    }

    private void closeFormer() {
        List<Replaced> all;
        synchronized (former) {
            all = List.copyOf(former);
            former.clear();
        }
        for (Replaced one : all) {
            one.keyValues().close();
            try {
                one.store().close();
            } catch (BackendException e) {
                LOG.atWarn().setCause(e).log("failed to close the store that a snapshot replaced");
            }
        }
    }
}
