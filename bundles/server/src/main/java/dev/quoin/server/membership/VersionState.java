package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.common.datadir.StoreSchema;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster version, the storage version and the downgrade in progress, and how this member's own release relates to them.
 * Changed by the apply thread; read by any thread.
 */
public final class VersionState {

    private static final Logger LOG = LoggerFactory.getLogger(VersionState.class);
    private static final byte[] CLUSTER_VERSION = "clusterVersion".getBytes(UTF_8);
    private static final byte[] DOWNGRADE = "downgrade".getBytes(UTF_8);
    private static final byte[] STORAGE_VERSION = StoreSchema.STORAGE_VERSION.getBytes(UTF_8);

    /** The schema of a database without a storage version. */
    private static final String UNVERSIONED_SCHEMA = "3.5.0";

    private volatile String clusterVersion = "";
    private volatile int minor;
    private volatile int minorAtStart;
    private volatile @Nullable Version downgradeTarget;
    private volatile @Nullable EtcdRelease own;

    private boolean caughtUp;
    private boolean v2EntryInLog;
    private boolean snapshotDue;

    /** The cluster version that a database holds. */
    public static Optional<Version> storedVersion(StateStore store) throws IOException {
        return version(store.get(Bucket.CLUSTER, CLUSTER_VERSION));
    }

    public static Optional<Version> storedVersion(BackendSnapshot database) throws IOException {
        return version(database.get(Bucket.CLUSTER, CLUSTER_VERSION));
    }

    private static Optional<Version> version(byte @Nullable [] stored) {
        return stored == null ? Optional.empty() : Version.parse(new String(stored, UTF_8));
    }

    /**
     * Refuses to start on a database whose cluster version is above the release.
     *
     * @throws InvalidDowngradeException if it is
     */
    public static void checkStored(StateStore store, EtcdRelease release) throws IOException {
        check(release, storedVersion(store).orElse(Version.LOWEST), storedTarget(store));
    }

    /** The same for a database that has not been imported. */
    public static void checkStored(BackendSnapshot database, EtcdRelease release) throws IOException {
        check(release, storedVersion(database).orElse(Version.LOWEST), target(database.get(Bucket.CLUSTER, DOWNGRADE)));
    }

    /** The same for a version that the log sets after the database's last entry. */
    public static void checkLogged(Version logged, EtcdRelease release) throws InvalidDowngradeException {
        check(release, logged, null);
    }

    /** The same for a leader's snapshot. During a downgrade to this release, the entry that lowers the version may follow it. */
    public static void checkReceived(StateStore store, EtcdRelease release) throws IOException {
        if (!release.version().cluster().equals(storedTarget(store))) {
            checkStored(store, release);
        }
    }

    private static @Nullable Version storedTarget(StateStore store) throws IOException {
        return target(store.get(Bucket.CLUSTER, DOWNGRADE));
    }

    private static @Nullable Version target(byte @Nullable [] stored) throws IOException {
        return stored == null
                ? null
                : Version.parse(MembershipJson.downgradeTarget(new String(stored, UTF_8)))
                        .orElse(null);
    }

    /** Such as {@code 3.4.0}, or the empty string until it is decided. */
    public String clusterVersion() {
        return clusterVersion;
    }

    /** The minor number of the cluster version; 0 until it is decided, which version 3.0.0 also means. */
    int minor() {
        return minor;
    }

    /** The minor version that the database or the joined cluster had at start. Replay passes through older ones. */
    int minorAtStart() {
        return minorAtStart;
    }

    /** The version of the database's schema, as etcd 3.6 and later report it. */
    public String storageVersion() {
        return minor >= 6 ? clusterVersion : UNVERSIONED_SCHEMA;
    }

    /** The storage version that the database itself records: none below 3.6. */
    public String recordedStorageVersion() {
        return minor >= 6 ? clusterVersion : "";
    }

    /** The version that the cluster is being downgraded to. */
    public Optional<Version> downgradeTarget() {
        return Optional.ofNullable(downgradeTarget);
    }

    /** The release that this member announces. */
    public EtcdRelease own() {
        EtcdRelease release = own;
        if (release == null) {
            throw new IllegalStateException("the member's release is set when it opens");
        }
        return release;
    }

    /** Sets the release that this member announces. Before any entry is applied. */
    public void setOwn(EtcdRelease release) {
        own = release;
    }

    /** Notes the version of the cluster that this member joins. Before any entry is applied. */
    public void joins(Version version) {
        minorAtStart = version.minor();
    }

    boolean ownAtLeast(CompatibilityLevel level) {
        EtcdRelease release = own;
        return release != null && release.level().atLeast(level);
    }

    /** Whether the cluster may have a member of etcd 3.3, which panics on an entry that adds a learner. */
    public boolean withoutLearners() {
        return own == EtcdRelease.V3_3 || (minor > 0 && minor < 4);
    }

    /** See {@link Membership#appliesFrom}. Called for every write, so it parses nothing. */
    boolean appliesFrom(CompatibilityLevel level) {
        int decided = minor;
        return decided == 0 ? ownAtLeast(level) : decided >= level.minor().charAt("3.".length()) - '0';
    }

    /**
     * Called when the member has applied its first own entry of this start. Only from then on does a cluster version above its
     * own stop it: the log of a downgraded cluster passes through such a version.
     */
    public void caughtUp() throws InvalidDowngradeException {
        caughtUp = true;
        checkCurrent(clusterVersion);
    }

    /** Asks for the log to be cut at a snapshot. */
    public void requestSnapshot() {
        snapshotDue = true;
    }

    /** Notes that a v2 entry was applied. */
    public void appliedV2Entry() {
        v2EntryInLog = true;
    }

    /**
     * Whether the log must be cut at a snapshot now; answers true once. etcd replays the log after its newest snapshot, and
     * a new member gets all that the leader holds. 3.7 panics on a v2 entry there, and every release on a higher version.
     */
    public boolean takeSnapshotRequest() {
        if (!snapshotDue && !(v2EntryInLog && minor >= 6)) {
            return false;
        }
        snapshotDue = false;
        v2EntryInLog = false;
        return true;
    }

    /** Takes the version of a snapshot. */
    void recover(String version) throws InvalidDowngradeException {
        checkCurrent(version);
        remember(version);
    }

    /** Logs the recovered version, if there is one. Scripts connect on this line, so the ports must be open. */
    public void logCapabilities() {
        String version = clusterVersion;
        if (!version.isEmpty()) {
            LOG.atInfo().addKeyValue("cluster-version", version).log("enabled capabilities for version");
        }
    }

    void recoverStored(StateStore store) throws IOException {
        downgradeTarget = storedTarget(store);
        minorAtStart = storedVersion(store).map(Version::minor).orElse(0);
    }

    void set(StoreTxn txn, String version) throws InvalidDowngradeException {
        checkCurrent(version);
        if (!version.equals(clusterVersion)) {
            LOG.atInfo()
                    .addKeyValue("from", clusterVersion)
                    .addKeyValue("cluster-version", version)
                    .log(clusterVersion.isEmpty() ? "set initial cluster version" : "updated cluster version");
            LOG.atInfo().addKeyValue("cluster-version", version).log("enabled capabilities for version");
        }
        int before = minor;
        remember(version);
        txn.put(Bucket.CLUSTER, CLUSTER_VERSION, version.getBytes(UTF_8));
        if (before >= 6 || minor >= 6) {
            writeStorageVersion(txn);
        }
        if (minor < before) {
            snapshotDue = true;
            LOG.atInfo().addKeyValue("target-version", version).log("The server is ready to downgrade");
        }
    }

    /** Adds the storage version to a database that was written without it. */
    void align(StoreTxn txn) {
        if (minor >= 6) {
            writeStorageVersion(txn);
        }
    }

    void setDowngrade(StoreTxn txn, boolean enabled, String target) {
        // etcd 3.4 does not know this entry.
        snapshotDue |= !enabled && minor == 4;
        downgradeTarget = enabled ? Version.parse(target).orElse(null) : null;
        LOG.atInfo().addKeyValue("target-version", target).log(enabled ? "downgrade enabled" : "downgrade ended");
        txn.put(
                Bucket.CLUSTER,
                DOWNGRADE,
                MembershipJson.downgrade(enabled ? target : "", enabled).getBytes(UTF_8));
    }

    private void writeStorageVersion(StoreTxn txn) {
        if (minor >= 6) {
            txn.put(Bucket.META, STORAGE_VERSION, clusterVersion.getBytes(UTF_8));
        } else {
            txn.delete(Bucket.META, STORAGE_VERSION);
        }
    }

    private void remember(String version) {
        minor = Version.parse(version).map(Version::minor).orElse(0);
        clusterVersion = version;
    }

    private void checkCurrent(String version) throws InvalidDowngradeException {
        EtcdRelease release = own;
        if (caughtUp && release != null) {
            check(release, Version.parse(version).orElse(Version.LOWEST), downgradeTarget);
        }
    }

    private static void check(EtcdRelease release, Version cluster, @Nullable Version target)
            throws InvalidDowngradeException {
        Version series = release.version().cluster();
        boolean expected = series.equals(target) && series.loweredLast();
        if (series.below(cluster.cluster()) && !expected) {
            throw new InvalidDowngradeException(release.version(), cluster);
        }
    }
}
