package dev.quoin.backend;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.MoveRefusedException.Reason;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.directory.Marker;
import dev.quoin.backend.directory.OpenEngine;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.migration.LoggedProgress;
import dev.quoin.backend.migration.Migration;
import dev.quoin.backend.migration.RateLimiter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the member's store, replaces it after a snapshot, and switches its engine. {@link SwitchableBackend} wires it. */
final class ActiveStore implements ActiveBackend {

    private static final Logger log = LoggerFactory.getLogger(ActiveStore.class);

    private final Disk disk;
    private final EngineRegistry offer;
    private final StoreMeters meters;
    private final RateLimiter limiter = new RateLimiter();
    private final DiskShare.Settings diskSettings = new DiskShare.Settings();
    private Batching batching;
    private String configured;
    private volatile @Nullable BufferedStore store;
    private @Nullable BufferedStore next;
    private boolean activating;
    private final RetainedStore left = new RetainedStore();
    private final EngineUpdate update;
    private @Nullable StoreDirectory home;
    private @Nullable String needed;
    private volatile long closeMillisMax = Long.MAX_VALUE;

    /** Whether {@link #followConfiguration} is scheduled for the end of the running migration. */
    private boolean followsLater;

    ActiveStore(Disk disk, EngineRegistry offer, StoreMeters meters, Batching batching, String configured) {
        this.disk = disk;
        this.offer = offer;
        this.update = new EngineUpdate(offer);
        this.meters = meters;
        this.batching = batching;
        this.configured = configured;
    }

    /** Limits copies of the store to this many bytes per second; 0 for no limit, or {@link RateLimiter#NOT_SET}. */
    void copyRate(long bytesPerSecond) {
        limiter.rate(bytesPerSecond);
    }

    DiskShare.Settings diskSettings() {
        return diskSettings;
    }

    /**
     * Limits how long closing a store waits for its engine, which then goes on closing in the background. Without a limit,
     * closing waits for the last sync, however slow the disk is.
     */
    void closeWithin(long millis) {
        closeMillisMax = millis;
    }

    /** Whether an engine is configured that is not installed. */
    synchronized boolean configuredEngineMissing() {
        return !configured.isEmpty() && !offer.has(offer.spelled(configured));
    }

    /** Applies changed settings. A changed engine starts a migration at once, while the store serves. */
    synchronized void configure(Batching changed, String engine) {
        boolean other = !engine.equals(configured);
        configured = engine;
        if (other) {
            followConfiguration();
        }
        if (!changed.equals(batching)) {
            batching = changed;
            BufferedStore open = store;
            if (open != null) {
                open.batching(changed);
            }
        }
    }

    @Override
    public StateStore open(Path snapDirectory) throws BackendException {
        try {
            return open(snapDirectory, left.take(snapDirectory));
        } catch (DamagedStoreException | CorruptRecordException e) {
            update.refuseReplacement(new StoreDirectory(disk, snapDirectory), e);
            throw e;
        }
    }

    private synchronized StateStore open(Path snapDirectory, @Nullable BufferedStore before) throws BackendException {
        if (store != null || next != null) {
            throw new BackendException("the store is already open");
        }
        StoreDirectory directory = new StoreDirectory(disk, snapDirectory);
        BufferedStore opened = before;
        if (opened == null) {
            OpenEngine engine = opener(snapDirectory).open();
            needed = engine.factory.name();
            opened = start(engine, directory);
            opened.whenServing(this::followConfiguration);
        } else {
            opened.batching(batching);
        }
        store = opened;
        home = directory;
        return opened;
    }

    @Override
    public void leaveOpen(StateStore ended, Path snapDirectory) throws BackendException {
        BufferedStore open = store;
        if (open != ended || !open.rests() || !leave(open, snapDirectory)) {
            ended.close();
        }
    }

    private synchronized boolean leave(BufferedStore open, Path snapDirectory) {
        if (store != open || next != null) {
            return false;
        }
        needed = open.engine();
        open.tell(update);
        store = null;
        left.keep(open, snapDirectory);
        return true;
    }

    private BufferedStore start(OpenEngine engine, StoreDirectory directory) throws BackendException {
        BufferedStore started =
                BufferedStore.start(engine, directory, batching, meters, limiter, diskSettings, this::closed);
        started.closeWithin(closeMillisMax);
        return started;
    }

    /**
     * Called on a store's writer thread when it has closed. Deletes its files if it was replaced, or was a replacement that was
     * never activated.
     */
    private synchronized void closed(BufferedStore ended, Runnable removal) {
        if (ended == store) {
            needed = ended.engine();
            ended.tell(update);
            store = null;
            return;
        }
        if (ended == next) {
            next = null;
            replacing(false);
            if (activating) {
                return; // the marker may name it; the next start removes the store that the marker does not name
            }
        } else if (!ended.superseded()) {
            return; // one that was left open
        }
        removal.run();
    }

    @Override
    public StateStore openNext(Path snapDirectory) throws BackendException {
        left.close();
        return startNext(snapDirectory, null);
    }

    @Override
    public StateStore openNext(Path snapDirectory, CopiedFiles files) throws BackendException {
        left.close();
        return startNext(snapDirectory, files);
    }

    private synchronized StateStore startNext(Path snapDirectory, @Nullable CopiedFiles files) throws BackendException {
        if (next != null) {
            throw new BackendException("the store is already being replaced");
        }
        StoreDirectory directory = new StoreDirectory(disk, snapDirectory);
        if (store == null) {
            update.refuseReplacement(directory, new BackendException("the member would have to rebuild the store"));
        }
        // Before the marker is read: a migration that can no longer be canceled changes it.
        replacing(true);
        try {
            BufferedStore opened = start(opener(snapDirectory).openNext(files), directory);
            if (store == null) {
                needed = opened.engine();
                home = directory;
            }
            next = opened;
            activating = false;
            return opened;
        } catch (BackendException e) {
            replacing(false);
            throw e;
        }
    }

    private void replacing(boolean replaced) {
        BufferedStore open = store;
        if (open != null) {
            open.replacing(replaced);
        }
    }

    @Override
    public void activate(StateStore activated) throws BackendException {
        BufferedStore coming;
        BufferedStore going;
        synchronized (this) {
            coming = next;
            going = store;
            if (coming == null || coming != activated) {
                throw new BackendException("not the next store");
            }
            activating = true;
        }
        if (going != null) {
            going.supersede();
        }
        coming.activate();
        coming.whenServing(this::followConfiguration);
        synchronized (this) {
            store = coming;
            next = null;
            if (going == null && home != null) {
                home.removeLeftovers(Objects.requireNonNull(home.marker()));
            }
        }
    }

    @Override
    public synchronized boolean exists(Path snapDirectory) throws BackendException {
        return opener(snapDirectory).exists();
    }

    @Override
    public void discard(Path snapDirectory) throws BackendException {
        left.close();
        discardClosed(snapDirectory);
    }

    private synchronized void discardClosed(Path snapDirectory) throws BackendException {
        if (store != null) {
            throw new BackendException("the store is open");
        }
        opener(snapDirectory).discard();
    }

    @Override
    public synchronized boolean durable(Path snapDirectory) throws BackendException {
        return opener(snapDirectory).target().durable();
    }

    /**
     * The open store, or null. Takes no lock: a migration's listener may call it while the lock's holder waits for that
     * migration.
     */
    @Nullable
    BufferedStore current() {
        return store;
    }

    /**
     * Starts a migration to another engine.
     *
     * @param following the configured engine to record in the marker; null if the operator chose the engine by command
     */
    Migration switchTo(String name, @Nullable String following, Consumer<MoveProgress> listener)
            throws MoveRefusedException {
        return switchTo(name, following, Migration.Trial.of(Duration.ZERO), listener);
    }

    synchronized Migration switchTo(
            String name, @Nullable String following, Migration.Trial trial, Consumer<MoveProgress> listener)
            throws MoveRefusedException {
        BufferedStore open = store;
        if (open == null) {
            throw notServing();
        }
        String engineName = offer.spelled(name);
        GuardedFactory target = offer.all().stream()
                .filter(engine -> engine.name().equals(engineName))
                .findFirst()
                .orElseThrow(() -> new MoveRefusedException(
                        Reason.NOT_INSTALLED,
                        "no storage engine " + name + " is installed; installed engines: "
                                + offer.all().stream().map(GuardedFactory::name).toList()));
        if (open.engine().equals(engineName)) {
            throw new MoveRefusedException(Reason.ACTIVE_ALREADY, "the active backend is already " + engineName);
        }
        return open.move(target, following, trial, listener);
    }

    static MoveRefusedException notServing() {
        return new MoveRefusedException(Reason.NOT_SERVING, "no store is open; the member is not serving");
    }

    /** Migrates to the configured engine if the setting differs from the one recorded in the marker. */
    private synchronized void followConfiguration() {
        BufferedStore open = store;
        Migration underWay = open == null ? null : open.move();
        if (underWay != null) {
            // The running migration may change the marker, so compare after it has ended.
            followAfter(underWay);
            return;
        }
        String engine = offer.spelled(configured);
        try {
            Marker marker = open == null || home == null ? null : home.marker();
            if (open == null || marker == null || engine.isEmpty() || engine.equals(marker.configured())) {
                return;
            }
            if (engine.equals(open.engine())) {
                open.rename(engine);
            } else {
                Migration move = switchTo(engine, engine, new LoggedProgress());
                move.afterwards(() -> LoggedProgress.logFailure(move));
            }
        } catch (BackendException e) {
            if (e instanceof MoveRefusedException refused && refused.reason() == Reason.BUSY) {
                // Another migration has started since the check above.
                followConfiguration();
                return;
            }
            log.warn("cannot switch to the configured storage-backend {}: {}", configured, e.getMessage());
        }
    }

    private void followAfter(Migration underWay) {
        if (!followsLater) {
            followsLater = true;
            underWay.afterwards(this::followNow);
        }
    }

    private synchronized void followNow() {
        followsLater = false;
        followConfiguration();
    }

    /** Migrates to an engine that was configured before it was installed. A store that does not serve yet does so when it begins to. */
    synchronized void arrived(String engine) {
        BufferedStore open = store;
        if (open != null && open.hasServed() && engine.equals(offer.spelled(configured))) {
            followConfiguration();
        }
    }

    /** Cancels a migration to an engine whose bundle is stopping. */
    void leaves(BackendFactory factory) {
        BufferedStore open = current();
        if (open != null) {
            open.leaves(factory);
        }
    }

    private StoreOpener opener(Path snapDirectory) {
        return new StoreOpener(new StoreDirectory(disk, snapDirectory), offer, configured);
    }

    /**
     * Whether the required engine is registered: the one last opened, or before that the one that a new store would use.
     * Another engine that happens to start first must not be taken for the only one.
     *
     * @param noneAwaited whether no further engine is to be expected
     */
    synchronized boolean served(BooleanSupplier noneAwaited) {
        BufferedStore open = store;
        String used = open == null ? needed : open.engine();
        if (used != null) {
            return offer.has(used);
        }
        return !offer.isEmpty()
                && (offer.has(configured.isEmpty() ? EngineRegistry.PREFERRED : offer.spelled(configured))
                        || noneAwaited.getAsBoolean());
    }

    /** The engine of the store in a directory, or else the one that a new store would be made on. */
    synchronized String requiredEngine(StoreDirectory directory) {
        return new StoreOpener(directory, offer, configured).requiredEngine();
    }

    /** Closes the store if the member has not, and any store that was left open for the next member. */
    void close() throws BackendException {
        left.close();
        BufferedStore open;
        synchronized (this) {
            open = store == null ? next : store;
        }
        if (open != null) {
            open.close();
        }
    }
}
