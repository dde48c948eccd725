package dev.quoin.server.bootstrap;

import dev.quoin.api.env.Disk;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what a member's first start has created, if that start ends before the member has run. Some refusals can only come late, such as
 * that for a port in use, or for data that differs from the other members'.
 *
 * <p>This concerns a directory of etcd, and an empty one in which a cluster is bootstrapped from {@code --initial-cluster}. A member that joins
 * or has registered somewhere keeps its new log, because others know its ID. Nothing is removed if the start has left any other new file, as
 * the repair of a log and a forced new cluster do: the log then depends on the new files.
 */
public final class StartRollback {
    private static final Logger LOG = LoggerFactory.getLogger(StartRollback.class);
    private static final Set<String> DERIVED = Set.of(
            DataLayout.BACKEND, DataLayout.STATE, DataLayout.PROVIDERS, DataLayout.KEPT_INDEX, DataLayout.LISTED_AS);

    private final DataDirectory directory;
    private final MemberDependencies dependencies;
    private final Disk disk;
    private final boolean takesOver;
    private final boolean bootstraps;
    private final List<String> inSnap;
    private final List<String> inWal;
    /** The directories that do not exist yet, each before its parent. */
    private final List<Path> absent;

    /** Notes what the directory holds. Call it before the start changes anything. */
    public static StartRollback before(MemberOptions options, MemberDependencies dependencies) throws IOException {
        return new StartRollback(options, dependencies);
    }

    private StartRollback(MemberOptions options, MemberDependencies dependencies) throws IOException {
        this.dependencies = dependencies;
        directory = options.directory();
        disk = dependencies.disk();
        boolean hasStore =
                disk.exists(directory.backend()) || dependencies.backend().exists(directory.snap());
        boolean hasLog = dependencies.logs().exists(directory.wal());
        takesOver = !hasStore && hasLog && directory.hasEtcdDatabase(disk);
        bootstraps = !hasStore
                && !hasLog
                && !options.isListed()
                && !options.initialClusterState().equals("existing")
                && !dependencies.discovery().joinSettings().isSet()
                && !dependencies.discovery().settings().usesService();
        inSnap = names(directory.snap());
        inWal = names(directory.wal());
        absent = Stream.of(directory.wal(), directory.snap(), directory.root().resolve(DataLayout.MEMBER))
                .filter(path -> !disk.exists(path))
                .toList();
    }

    /** Call it when the store and the log are closed. A failure is only logged, because the next start takes up what is left. */
    public void run() {
        if (!takesOver && !bootstraps) {
            return;
        }
        try {
            dependencies.logs().checkUnused(directory.wal());
            List<String> newInSnap = added(directory.snap(), inSnap);
            List<String> newInWal = added(directory.wal(), inWal);
            boolean isOnlyDerived = newInSnap.stream().allMatch(this::isDerived)
                    && (bootstraps || newInWal.stream().allMatch(name -> name.endsWith(".tmp")));
            if (isOnlyDerived) {
                remove(newInSnap, newInWal);
            }
        } catch (IOException e) {
            LOG.atWarn().setCause(e).log("cannot remove the files of the failed start from " + directory.root());
        }
    }

    /** The store goes first, because one without a log would be taken for a member that has lost its log. */
    private void remove(List<String> newInSnap, List<String> newInWal) throws IOException {
        if (disk.exists(directory.snap())) {
            // After a crash from here on, the next start finds a store that is empty or damaged, and builds a new one.
            dependencies.backend().discard(directory.snap());
            disk.delete(directory.backend());
            disk.syncDirectory(directory.snap());
        }
        for (String name : newInWal) {
            disk.delete(directory.wal().resolve(name));
        }
        if (bootstraps && dependencies.logs().exists(directory.wal())) {
            // A provider keeps the log elsewhere, so the record of the providers is still needed.
            return;
        }
        for (String name : newInSnap) {
            disk.delete(directory.snap().resolve(name));
        }
        for (Path made : absent) {
            if (names(made).isEmpty()) {
                disk.delete(made);
            }
        }
    }

    private boolean isDerived(String name) {
        return DERIVED.contains(name)
                || name.matches(DataLayout.CHECKPOINT_PATTERN)
                || name.endsWith(DataLayout.REQUIRED_SUFFIX)
                || (bootstraps && name.equals(DataLayout.FORCE_USED));
    }

    private List<String> added(Path parent, List<String> before) throws IOException {
        return names(parent).stream().filter(name -> !before.contains(name)).toList();
    }

    private List<String> names(Path parent) throws IOException {
        return disk.exists(parent) ? disk.list(parent) : List.of();
    }
}
