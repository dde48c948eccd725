package dev.quoin.simulation;

import dev.quoin.api.env.Disk;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.encryption.EncryptedDisk;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.Toll;
import dev.quoin.mvcc.SmallStores;
import dev.quoin.server.OpenedMember;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.admission.ObsoleteData;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.ListedPlace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A machine with a disk, clocks and at most one process, which is a member. It starts again whenever it went down.
 *
 * <p>A member may exit or refuse to start only after a fault of its machine.
 */
final class Machine {

    private static final int RESTART_MILLIS_MAX = 3_000;
    private static final Path SNAP = Path.of("/data/member/snap");

    private final World world;
    private final String name;
    private final MachineAddress address;
    private final Random random;
    private final MachineClock clock;
    private final Pace pace;
    private final MachineStore store;
    private final Damage damage = new Damage();
    private CrashableDisk platter = new CrashableDisk();
    private String initialCluster = "";
    private String initialState = "new";
    private Map<String, Object> moreFlags = Map.of();
    private @Nullable ClusterSearch search;
    private long id;
    private boolean inService;
    private boolean hasRun;
    private boolean removed;
    private @Nullable MemberProcess process;
    private @Nullable MachineDisk disk;

    /** The disk as the member sees it. */
    private @Nullable Disk provided;

    private @Nullable WriteAheadLogs logs;
    private @Nullable OpenedMember member;
    private @Nullable Raft raft;
    private @Nullable MachineTransport transport;
    private String clusterVersion = "";
    private boolean full;
    private boolean closing;

    /** Whether a start may be refused because of what other machines run. */
    private boolean mayWaitForOthers;

    /** Whether its member gave up a part of the log for disk space, and no later process has left a checkpoint. */
    private boolean purgedForSpace;

    /** Under which its members have run; what they promised is wiped. */
    private final Set<Long> formerIds = new HashSet<>();

    Machine(World world, String name, Random random) {
        this.world = world;
        this.name = name;
        this.address = new MachineAddress(name);
        this.random = random;
        this.clock = new MachineClock(world.scheduler(), world.tally(), random.nextInt(400) - 200);
        this.pace = new Pace(world.tally(), new Random(random.nextLong()));
        boolean durable = world.settings().durableStores() || random.nextBoolean();
        this.store = new MachineStore(durable, durable && random.nextInt(3) > 0);
    }

    /** Puts it into service and starts it. */
    void commission(String cluster, String state) {
        initialCluster = cluster;
        initialState = state;
        inService = true;
        hasRun = false;
        removed = false;
        start();
    }

    /** Puts it into service with flags that never change, such as {@code --members}. */
    void commission(Map<String, Object> flags, int afterMillis) {
        moreFlags = flags;
        inService = true;
        world.scheduler().afterMillis(afterMillis, this::start);
    }

    /** It comes back with an empty disk. The result brings the former disk back, without its store. */
    Runnable unmountDisk() {
        crash(Crash.KEEP_UNSYNCED);
        CrashableDisk former = platter;
        wipe();
        return () -> {
            crash(Crash.KEEP_UNSYNCED);
            wipe();
            platter = former;
        };
    }

    /** It comes back with an empty disk. */
    void loseDisk(int restartMillis) {
        crash(Crash.LOSE_UNSYNCED, restartMillis);
        formerIds.add(id);
        wipe();
    }

    /** Takes it out of service; what it held is wiped. */
    void decommission() {
        inService = false;
        formerIds.add(id);
        if (process != null) {
            crash(Crash.LOSE_UNSYNCED);
        }
        wipe();
    }

    /** Takes it out of service, until it is commissioned again with what it holds. */
    void decommissionKeepingDisk() {
        inService = false;
        crash(Crash.KEEP_UNSYNCED, Integer.MAX_VALUE);
    }

    /** Returns a snapshot of its volume. */
    DiskImage copyDisk() {
        return new DiskImage(platter.crashed(Crash.KEEP_UNSYNCED, random), store.copy());
    }

    /** Replaces its disk while it is down. */
    void mount(DiskImage image) {
        wipe();
        formerIds.clear();
        world.machines().forEach(machine -> machine.mayWaitForOthers = true);
        platter = image.platter().crashed(Crash.KEEP_UNSYNCED, random);
        store.replaceWith(image.store());
    }

    /** Creates an empty file, whether it runs or not. */
    void touch(Path file) {
        try {
            platter.delete(file);
            platter.create(file).close();
            platter.syncDirectory(file.getParent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void wipe() {
        platter = new CrashableDisk();
        store.wipe();
        purgedForSpace = false;
        damage.forget();
    }

    void start() {
        if (process != null || !inService) {
            return;
        }
        if (!hasRun && initialState.equals("existing")) {
            wipe();
        }
        MemberProcess born = new MemberProcess(this, world.scheduler(), world.tally());
        process = born;
        world.levels().restarts(this);
        disk = new MachineDisk(platter, born, world.tally());
        disk.full(full);
        provided = world.isEncrypted() ? new EncryptedDisk(disk, MachineKeys.draw(random)) : disk;
        WriteAheadLogs own = OpenedMember.logs(provided, clock);
        logs = world.walReads().map(reads -> reads.observe(this, own)).orElse(own);
        store.mount(provided);
        world.scheduler().at(world.scheduler().now(), born, () -> open(born));
    }

    private void open(MemberProcess born) {
        ScheduledExecutors executors = new ScheduledExecutors(world.scheduler(), born, clock, pace);
        OpenedMember.Context context = new OpenedMember.Context(
                new RecordedRafts(world.rafts(), world.settings().messageBytes(), made -> raft = made),
                java.util.Objects.requireNonNull(logs),
                java.util.Objects.requireNonNull(provided),
                clock,
                store,
                SmallStores.on(clock, executors),
                new Transports(born),
                executors,
                new Random(random.nextLong()));
        try {
            search = OpenedMember.prepare(flags(), context).orElse(null);
        } catch (BootException | IOException | RuntimeException e) {
            refused(born, e);
            return;
        }
        if (search == null) {
            open(born, context, null);
        } else {
            search(born, context);
        }
    }

    private Map<String, Object> flags() {
        Map<String, Object> flags = world.settings()
                .flags(
                        name,
                        peerUrl(),
                        initialCluster,
                        initialState,
                        world.levels().of(this));
        flags.putAll(moreFlags);
        return flags;
    }

    /** Other events pass between a round's answers and its decision, and between the decision and the start. */
    private void search(MemberProcess born, OpenedMember.Context context) {
        var unused = search.ask()
                .thenAccept(answers -> later(born, random.nextInt(100), () -> {
                    try {
                        search.decide(answers)
                                .ifPresentOrElse(
                                        found -> later(born, random.nextInt(500), () -> open(born, context, found)),
                                        () -> later(born, ClusterSearch.PAUSE_MILLIS, () -> search(born, context)));
                    } catch (BootException | IOException e) {
                        refused(born, e);
                    }
                }));
    }

    private void later(MemberProcess born, long millis, Runnable task) {
        world.scheduler().at(world.scheduler().now() + TimeUnit.MILLISECONDS.toNanos(millis), born, task);
    }

    private OpenedMember openWithShares(MemberProcess born, OpenedMember.Context context, @Nullable ListedPlace found)
            throws BootException, IOException {
        world.heapShares().ifPresent(shares -> shares.drawFor(this));
        try {
            return OpenedMember.open(flags(), context, found, born::die, cause -> gaveUp(born, cause));
        } finally {
            world.heapShares().ifPresent(HeapShares::opened);
        }
    }

    private void open(MemberProcess born, OpenedMember.Context context, @Nullable ListedPlace found) {
        search = null;
        try {
            OpenedMember opened = openWithShares(born, context, found);
            if (formerIds.contains(opened.id())) {
                // It joined by the list of a member that lags. Who starts one so breaks Raft's assumptions, in etcd
                // too.
                throw new BootException("an id of an earlier life");
            }
            id = opened.id();
            // One that knows that it lost something gets it again, whatever it had committed.
            if (damage.forged() && (raft == null || !raft.owesEntries())) {
                throw Violation.ACCEPTED_LOSS.found(name + " started\n" + world);
            }
            cameBack(java.util.Objects.requireNonNull(raft));
            damage.survived(platter);
            store.rebuilt();
            member = opened;
            hasRun = true;
            opened.start();
        } catch (BootException | IOException | RuntimeException e) {
            refused(born, e);
        }
    }

    /** A member got over what had happened to its machine. */
    private void cameBack(Raft started) {
        Tally tally = world.tally();
        if (damage.forged()) {
            tally.count(Fault.COMMIT_BEYOND_LAST_ENTRY);
        } else if (damage.present()) {
            tally.count(Fault.DAMAGE_SURVIVED);
        }
        if (started.owesEntries()) {
            tally.count(Fault.ENTRIES_OWED);
        }
        if (store.lost()) {
            tally.count(Fault.STORE_LOST);
        }
        if (world.operator().replaysPromotion(started)) {
            tally.count(Fault.PROMOTION_REPLAYED);
        }
    }

    /** The directory could not be opened: right if it is damaged or its disk fails, and then somebody repairs it. */
    private void refused(MemberProcess born, Exception reason) {
        if (!born.alive()) {
            return;
        }
        if (reason instanceof ObsoleteData.FoundException || (reason instanceof BootException && mayWaitForOthers)) {
            born.die();
            return;
        }
        if (initialState.equals("existing") && !hasRun) {
            born.die();
            world.levels().joins(this);
            inService = false; // the list of members changed meanwhile; with the new one it may work
            return;
        }
        if (damage.present()) {
            world.tally().count(damage.forged() ? Fault.COMMIT_BEYOND_LAST_ENTRY : Fault.DAMAGE_REFUSED);
        }
        boolean excused = damage.present()
                || (store.lost() && (store.replaced() || purgedForSpace) && !hasCheckpoint())
                || disk().broken()
                || full
                || world.levels().refused(this, reason);
        if (!excused) {
            world.failed(Violation.DOES_NOT_START, name, reason);
        }
        born.die();
        platter = damage.repaired(platter);
        store.find();
    }

    /** From it a lost store is rebuilt: the log is kept from there on. */
    private boolean hasCheckpoint() {
        return platter.list(SNAP).stream().anyMatch(name -> name.endsWith(".checkpoint"));
    }

    private void gaveUp(MemberProcess born, Throwable cause) {
        if (cause instanceof Violation.Found) {
            // Found while the member's own code ran, whatever else is wrong with its machine.
            world.failed(Violation.GAVE_UP, name, cause);
        } else if (born.alive() && !closing) {
            boolean removal = world.expectsEnd(cause);
            removed |= removal;
            boolean excused = disk().broken()
                    || full
                    || !inService
                    || removal
                    || world.levels().refused(this, cause);
            if (!excused) {
                world.failed(Violation.GAVE_UP, name, cause);
            }
            born.die();
        }
    }

    /** Looks at what an event of its process left behind. */
    void afterEvent(MemberProcess did) {
        if (did != process) {
            return;
        }
        if (!did.alive()) {
            bury(List.of(Crash.values()).get(random.nextInt(Crash.values().length)), anyRestartMillis());
        } else if (raft != null && member != null) {
            world.invariants().check(member.id(), raft, member.applied());
            if (world.heapShares().isPresent()) {
                world.heapShares().get().check(this, raft, member.applied());
            }
            String version = member.clusterVersion();
            if (!version.equals(clusterVersion)) {
                clusterVersion = version;
                world.levels().changed(this, version);
            }
        }
    }

    /** As by SIGTERM: hands leadership over if it can, closes everything, and ends. */
    void stopInGoodOrder() {
        MemberProcess leaving = process;
        OpenedMember stopping = member;
        if (leaving == null || stopping == null || leaving.stopped()) {
            return;
        }
        boolean[] once = new boolean[1];
        Runnable close = () -> {
            if (!once[0]) {
                once[0] = true;
                close(stopping, leaving);
            }
        };
        Scheduler scheduler = world.scheduler();
        scheduler.at(
                scheduler.now(),
                leaving,
                () -> stopping.transferLeadership(() -> scheduler.at(scheduler.now(), leaving, close)));
        long patience = clock.trueNanos(TimeUnit.MILLISECONDS.toNanos(stopping.transferMillisMax()));
        scheduler.at(scheduler.now() + patience, leaving, close);
    }

    /** What it still fails at while it closes is nobody's concern, as long as it ends. */
    private void close(OpenedMember stopping, MemberProcess leaving) {
        if (member != stopping) {
            return; // it was told to end twice
        }
        if (random.nextBoolean()) {
            update(stopping, leaving);
            return;
        }
        closing = true;
        try {
            stopping.close();
            world.tally().count(Fault.STOPPED_IN_GOOD_ORDER);
        } finally {
            closing = false;
            leaving.die();
        }
    }

    /** As where a bundle is updated: another member takes over what this one leaves open. */
    private void update(OpenedMember stopping, MemberProcess staying) {
        closing = true;
        try {
            stopping.closeForAnother();
        } finally {
            closing = false;
        }
        if (!staying.alive()) {
            return;
        }
        if (raft != null) {
            world.invariants().forget(raft);
        }
        member = null;
        raft = null;
        transport = null;
        world.tally().count(Fault.UPDATED_IN_PLACE);
        world.scheduler().at(world.scheduler().now(), staying, () -> open(staying));
    }

    /** Its disk has no space left, or has space again. */
    void fill(boolean isFull) {
        full = isFull;
        if (disk != null) {
            disk.full(isFull);
        }
    }

    void crash(Crash mode) {
        crash(mode, anyRestartMillis());
    }

    /** It starts again after so long. */
    void crash(Crash mode, int restartMillis) {
        if (process != null) {
            process.die();
            bury(mode, restartMillis);
        }
    }

    private int anyRestartMillis() {
        return 20 + random.nextInt(RESTART_MILLIS_MAX);
    }

    private void bury(Crash mode, int restartMillis) {
        if (raft != null) {
            world.invariants().forget(raft);
        }
        platter = platter.crashed(mode, random);
        purgedForSpace = disk().purgedForSpace() || (purgedForSpace && !hasCheckpoint());
        count(platter.toll());
        if (store.crash(random)) {
            world.tally().count(Fault.STORE_BEHIND);
        }
        search = null;
        process = null;
        member = null;
        raft = null;
        transport = null;
        world.scheduler().afterMillis(restartMillis, this::start);
    }

    private void count(Toll toll) {
        if (toll.changes() > 0) {
            world.tally().count(Fault.UNSYNCED_LOST);
        }
        if (toll.torn() > 0) {
            world.tally().count(Fault.FILE_TORN);
        }
        if (toll.unordered()) {
            world.tally().count(Fault.FILES_OUT_OF_ORDER);
        }
    }

    /** Flips a bit somewhere on its disk while it is down. */
    void flipBit() {
        crash(Crash.KEEP_UNSYNCED);
        damage.inflict(platter, random);
    }

    /** Its log kept a commit index and lost the entries up to it. */
    void forgeCommit() {
        crash(Crash.KEEP_UNSYNCED);
        damage.forgeCommit(platter, random);
    }

    /** One of the last entries in its log cannot be read when it comes back. */
    void loseEntry() {
        crash(Crash.KEEP_UNSYNCED);
        if (world.isEncrypted()) {
            damage.inflict(platter, random); // its records cannot be found without the key
        } else {
            damage.loseEntry(platter, random);
        }
    }

    /** Whether its log lacks, or may turn out to lack, what it has acknowledged. */
    boolean lacksEntries() {
        return damage.present() || (raft != null && raft.owesEntries());
    }

    /** Its backend is gone when it comes back. */
    void loseStore() {
        crash(Crash.KEEP_UNSYNCED);
        store.lose();
    }

    /** Whether its member bootstrapped the cluster, and was not added later. */
    boolean initialMember() {
        return inService && initialState.equals("new");
    }

    /** Whether its member has started since the machine was put into service. */
    boolean hasRun() {
        return inService && hasRun;
    }

    /** Whether its member said that it was removed: nothing becomes of it before what it holds is wiped. */
    boolean removed() {
        return removed;
    }

    String name() {
        return name;
    }

    String peerUrl() {
        return address.advertisedUrl();
    }

    MachineAddress address() {
        return address;
    }

    boolean listed() {
        return moreFlags.containsKey("members");
    }

    /** The search of a listed member that has no data. */
    @Nullable
    ClusterSearch search() {
        return search;
    }

    MachineStore store() {
        return store;
    }

    MachineClock clock() {
        return clock;
    }

    Pace pace() {
        return pace;
    }

    boolean inService() {
        return inService;
    }

    @Nullable
    MemberProcess process() {
        return process;
    }

    @Nullable
    OpenedMember member() {
        return member;
    }

    @Nullable
    Raft raft() {
        return raft;
    }

    @Nullable
    MachineTransport transport() {
        return transport == null || transport.closed() ? null : transport;
    }

    MachineDisk disk() {
        return java.util.Objects.requireNonNull(disk, "never started");
    }

    @Override
    public String toString() {
        String state = process == null ? "down" : process.stopped() ? "stopped" : "up";
        return name + " " + world.levels().of(this) + " " + state + (member == null ? "" : " " + member) + " "
                + (raft == null ? "" : raft.status()) + (search == null ? "" : search.waitingFor())
                + (listed() && member != null ? " " + member.members() + member.membershipProblem() : "");
    }

    private final class Transports implements PeerTransports {

        private final MemberProcess born;

        Transports(MemberProcess born) {
            this.born = born;
        }

        @Override
        public PeerTransport open(LocalPeer local, PeerReceiver receiver) {
            MachineTransport opened = new MachineTransport(world, Machine.this, born, local, receiver);
            transport = opened;
            return opened;
        }

        @Override
        public PeerRequests requests() {
            return new MachineRequests(world, Machine.this, born);
        }
    }
}
