package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import dev.quoin.server.access.policy.AbsentAuthStore;
import dev.quoin.server.apply.LoggedVersion;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.InvalidDowngradeException;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.migration.Migrations;
import dev.quoin.server.snapshot.RefusedStateException;
import dev.quoin.server.snapshot.SnapshotChecks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this member may run with a replicated state, whether that comes from its directory, from a leader's snapshot
 * or from a leader's entries. It refuses a cluster version above the member's level, enabled authentication without the auth
 * bundle, and v2 data that {@code --v2-deprecation} disallows. Any thread.
 *
 * <p>For v2 data, a member whose cluster is already at 3.6 only warns. As in etcd, the check misses top-level keys and
 * directories whose names begin with an underscore. A member that has refused a snapshot for its v2 data stops, and can
 * start again once the cluster's v2 data is deleted. If v2 data arrives in entries while the member serves, it keeps
 * serving. As leader it then logs a warning, and does not raise the cluster version to 3.6.
 */
public final class StateChecks implements SnapshotChecks {

    private static final Logger LOG = LoggerFactory.getLogger(StateChecks.class);

    private static final String NOT_YET = "not-yet";
    private static final String SKIP_CHECK = "write-only-skip-check";

    private final EtcdRelease release;
    private final boolean authInstalled;
    private final V2Stores trees;
    private final String v2Stage;

    public StateChecks(MemberOptions options, EtcdRelease release, MemberDependencies dependencies) {
        this.release = release;
        this.authInstalled = dependencies.auth() != null;
        this.trees = dependencies.v2stores();
        String given = options.v2Deprecation().isEmpty() ? NOT_YET : options.v2Deprecation();
        this.v2Stage = lacksV2(release.version()) && !given.equals(SKIP_CHECK) ? "write-only" : given;
    }

    /** Checks the cluster version and authentication of a database. Call it before that is imported, and before the log is changed. */
    static void checkDatabase(BackendSnapshot database, MemberOptions options, MemberDependencies dependencies)
            throws IOException, BootException {
        try {
            // A member without a level takes that of its data, if there is such a level.
            VersionState.checkStored(database, options.requestedRelease().orElse(EtcdRelease.newest()));
        } catch (InvalidDowngradeException e) {
            throw new BootException(String.valueOf(e.getMessage()), e);
        }
        if (dependencies.auth() == null) {
            AbsentAuthStore.refuseEnabled(database);
        }
    }

    /** Checks the cluster version that committed entries set, which the database does not have yet. */
    static void checkUnapplied(List<Entry> entries, MemberOptions options) throws IOException, BootException {
        Optional<Version> logged = LoggedVersion.of(entries);
        try {
            if (logged.isPresent()) {
                VersionState.checkLogged(
                        logged.get(), options.requestedRelease().orElse(EtcdRelease.newest()));
            }
        } catch (InvalidDowngradeException e) {
            throw new BootException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Checks the v2 tree of the member's directory, as it is after the committed entries. */
    void checkLog(StateStore store, V2Store tree, List<Entry> committed, Migrations migrations)
            throws IOException, BootException {
        if (v2Stage.equals(NOT_YET)) {
            return;
        }
        V2Store copy = trees.copy(tree);
        migrations.replay(copy, committed);
        try {
            checkV2Data(copy, VersionState.storedVersion(store));
        } catch (RefusedStateException e) {
            throw new BootException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void checkTree(StoredBytes json) throws IOException {
        if (!v2Stage.equals(NOT_YET)) {
            V2Store tree = trees.recover(json);
            checkV2Data(tree, clusterVersion(tree));
        }
    }

    @Override
    public void checkStore(StateStore store) throws IOException {
        VersionState.checkReceived(store, release);
        checkAuth(store);
    }

    /**
     * Checks the result of the leader's entries, once the member has caught up and before it serves. Earlier states do not
     * count, because a log may pass through a higher cluster version, or through v2 keys that were deleted later. Without the
     * auth bundle, the applier has already refused any entry that changes authentication. The apply thread.
     */
    public void checkCaughtUp(VersionState versions, V2Store tree) throws IOException {
        versions.caughtUp();
        // etcd 3.5 applies v2 entries at every stage, and serves.
        if (lacksV2(release.version())) {
            checkV2Data(tree, clusterVersion(tree));
        }
    }

    /**
     * Whether the leader may propose this cluster version. An older member can accept v2 writes while the upgraded ones serve.
     * Stopping those could cost the quorum, so the cluster stays at a version at which the data can still be read.
     */
    public boolean allowsClusterVersion(Version next, V2Store tree) {
        if (lacksV2(next) && enforcesV2Stage(clusterVersion(tree)) && holdsV2Data(tree)) {
            LOG.warn("not raising the cluster version to {}: {}", next.series(), v2Refusal());
            return false;
        }
        return true;
    }

    private void checkAuth(StateStore store) throws IOException {
        if (!authInstalled) {
            AbsentAuthStore.refuseEnabled(store);
        }
    }

    private void checkV2Data(V2Store tree, Optional<Version> cluster) throws RefusedStateException {
        if (holdsV2Data(tree)) {
            if (enforcesV2Stage(cluster)) {
                throw new RefusedStateException(v2Refusal());
            }
            LOG.atWarn().addKeyValue("v2-deprecation", v2Stage).log("the v2 store holds data that is no longer served");
        }
    }

    /** In a cluster at 3.6 the data cannot be read or deleted any more, so a refusal would leave no way forward. */
    private boolean enforcesV2Stage(Optional<Version> cluster) {
        return !v2Stage.equals(SKIP_CHECK)
                && cluster.filter(StateChecks::lacksV2).isEmpty();
    }

    private String v2Refusal() {
        return "detected disallowed custom content in v2store for stage --v2-deprecation=" + v2Stage
                + "; start at level 3.5 or below with --enable-v2 and delete the v2 keys, users and roles,"
                + " or set --v2-deprecation=" + SKIP_CHECK + " to start without access to them";
    }

    private static boolean lacksV2(Version version) {
        return version.minor() >= 6;
    }

    private static Optional<Version> clusterVersion(V2Store tree) {
        try {
            return Optional.ofNullable(tree.get(Membership.versionPath(), false, false)
                            .node()
                            .value())
                    .flatMap(Version::parse);
        } catch (V2Exception missing) {
            return Optional.empty();
        }
    }

    /** Whether clients have stored keys, users or roles in a tree. */
    public static boolean holdsV2Data(V2Store tree) {
        return Stream.of("/1", "/2/users", "/2/roles").anyMatch(directory -> hasChildren(tree, directory));
    }

    private static boolean hasChildren(V2Store tree, String directory) {
        try {
            return !tree.get(directory, false, false).node().nodes().isEmpty();
        } catch (V2Exception missing) {
            return false;
        }
    }
}
