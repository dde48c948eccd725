package dev.quoin.simulation;

import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftRole;
import dev.quoin.api.raft.Rafts;
import dev.quoin.history.History;
import dev.quoin.history.WatchLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Machines, a network, clients, and what befalls them. Everything follows from the seed. */
final class World {

    private static final long PEACE_MILLIS_MAX = 120_000;
    private static final long SNAPSHOT_SECONDS_MAX = 5;

    /** The longest lease, what a new leader adds to it, and a revocation that has to be repeated. */
    private static final long LEASES_MILLIS_MAX = 12_000;

    private static final long COMPACTION_MILLIS_MAX = 5_000;

    private final Scheduler scheduler = new Scheduler();
    private final Tally tally = new Tally();
    private final LeaseLedger leases = new LeaseLedger(this);
    private final RaftInvariants invariants = new RaftInvariants(leases::committed);
    private final ResponseTimes responseTimes = new ResponseTimes(this);
    private final History history = new History();
    private final WatchLog watched = new WatchLog();
    private final List<Machine> machines = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final List<LeaseHolder> holders = new ArrayList<>();
    private final Random random;
    private final Settings settings;
    private final Rafts rafts;
    private final Network network;
    private final Nemesis nemesis;
    private final Operator operator;
    private final Caretaker caretaker;
    private final Levels levels;
    private @Nullable V2Workload v2;
    private @Nullable WalReads walReads;
    private @Nullable DiskShares diskShares;
    private @Nullable HeapShares heapShares;
    private boolean encrypted;
    private boolean peace;
    private long numbers;
    private long thresholdSeed;
    private @Nullable AssertionError failure;

    World(long seed, Rafts rafts) {
        this(seed, rafts, Settings::of);
    }

    World(long seed, Rafts rafts, Function<Random, Settings> choice) {
        this.random = new Random(seed);
        this.rafts = rafts;
        this.settings = choice.apply(random);
        this.network = new Network(scheduler, tally, new Random(random.nextLong()));
        for (int i = 1; i <= settings.machines(); i++) {
            machines.add(new Machine(this, "m" + i, new Random(random.nextLong())));
        }
        for (int i = 0; i < settings.clients(); i++) {
            clients.add(new Client(this, i, new Random(random.nextLong())));
        }
        for (int i = 0; i < 2; i++) {
            watchers.add(new Watcher(this, "watcher" + i, new Random(random.nextLong())));
        }
        for (int i = 0; i < 2; i++) {
            holders.add(new LeaseHolder(this, i + 1, new Random(random.nextLong())));
        }
        this.levels = new Levels(this, settings.levels(), new Random(random.nextLong()));
        this.caretaker = new Caretaker(this, new Random(random.nextLong()));
        this.operator =
                new Operator(this, machines.subList(0, settings.initialMembers()), new Random(random.nextLong()));
        this.nemesis = new Nemesis(this, new Random(random.nextLong()));
    }

    /** Returns the world of {@link ClusterSimulationTest}. Even seeds have tiny thresholds, and a quarter of those level 3.7. */
    static World complete(long seed, Rafts rafts) {
        World world = new World(
                seed,
                rafts,
                random -> Math.floorMod(seed, 8) == 6 ? Settings.of(random).at("3.7") : Settings.of(random));
        world.addV2Clients();
        world.addLateWatcherAndLongLease();
        world.addDistance();
        if (seed % 2 == 0) {
            world.thresholdSeed = seed + 1;
            world.machines.forEach(machine -> machine.pace().slowCatchUp());
            new BulkClient(world, new Random(world.random.nextLong())).start();
        }
        if (Math.floorMod(seed, 3) == 1) {
            world.addSlowLinks();
            world.addTinyShares(true);
        }
        return world;
    }

    /** Gives each member the disk of the bundle {@code encryption}. Before {@link #run}. */
    void encryptDisks() {
        encrypted = true;
    }

    boolean isEncrypted() {
        return encrypted;
    }

    /** Now and then slows the links from the leader, for some seconds. Before {@link #run}. */
    void addSlowLinks() {
        network.slowLinks().strikeNowAndThen(this, new Random(random.nextLong()));
    }

    /** Adds {@link HeapShares}, which the members are told of or not. Before {@link #run}. */
    void addTinyShares(boolean told) {
        heapShares = new HeapShares(tally, new Random(random.nextLong()), told);
    }

    Optional<HeapShares> heapShares() {
        return Optional.ofNullable(heapShares);
    }

    /** Gives the members a cache of a few entries, and lets some of their reads from the WAL fail. Before {@link #run}. */
    WalReads addWalReads() {
        thresholdSeed = WalReads.thresholdSeed(random);
        walReads = new WalReads(this, new Random(random.nextLong()));
        return walReads;
    }

    /** Gives the stores tiny shares of the disk, and makes their readers slow. Before {@link #run}. */
    DiskShares addDiskShares() {
        diskShares = new DiskShares(this, new Random(random.nextLong()));
        return diskShares;
    }

    Optional<DiskShares> diskShares() {
        return Optional.ofNullable(diskShares);
    }

    Optional<WalReads> walReads() {
        return Optional.ofNullable(walReads);
    }

    /** Adds v2 clients, unless a member may reach a level without the v2 API. Before {@link #run}. */
    void addV2Clients() {
        if (settings.levels().stream().allMatch(level -> level.compareTo("3.6") < 0)) {
            v2 = new V2Workload(this, new Random(random.nextLong()));
            v2.start();
        }
    }

    /**
     * Adds a watcher from compacted revisions and, in one world of four, a lease with checkpoints, whose clock jumps cut the other
     * leases short. Before {@link #run}.
     */
    void addLateWatcherAndLongLease() {
        new LateWatcher(this, new Random(random.nextLong())).start();
        if (random.nextInt(4) == 0) {
            new LongLeaseHolder(this, new Random(random.nextLong())).start();
        }
    }

    /**
     * In one world of three, moves the machines apart, by up to 400 ms for a round trip at an election time-out of 1 s. Before
     * {@link #run}.
     */
    void addDistance() {
        if (random.nextInt(3) == 0) {
            separate(random);
        }
    }

    /** Gives all pairs of machines the same round-trip time, or each its own, of up to two fifths of the election time-out. */
    void separate(Random choice) {
        long limit = settings.electionMillis() * 2 / 5;
        long longest = choice.nextInt(3) == 0 ? limit : 1 + choice.nextLong(limit);
        boolean equal = choice.nextBoolean();
        network.separate(machines, () -> equal ? longest : 1 + choice.nextLong(longest));
    }

    /** Trouble for a while, then peace, in which everything must become whole again. */
    void run() throws Exception {
        ThreadThresholds.draw(thresholdSeed);
        try {
            runTrouble();
            end();
        } finally {
            ThreadThresholds.draw(0);
        }
    }

    private void runTrouble() {
        begin();
        caretaker.start();
        nemesis.start();
        if (settings.reconfigures()) {
            operator.start();
        }
        long trouble = TimeUnit.MILLISECONDS.toNanos(settings.troubleMillis());
        runUntil(
                () -> scheduler.now() >= trouble,
                settings.troubleMillis() + 1,
                Violation.NOT_WHOLE_IN_TIME,
                "trouble ends");
    }

    /** Starts the members and their clients. */
    void begin() {
        startMembers();
        startClients();
    }

    void startMembers() {
        List<Machine> initialMembers = machines.subList(0, settings.initialMembers());
        String cluster = initialMembers.stream()
                .map(machine -> machine.name() + "=" + machine.peerUrl())
                .collect(Collectors.joining(","));
        initialMembers.forEach(machine -> machine.commission(cluster, "new"));
    }

    void startClients() {
        clients.forEach(Client::start);
        watchers.forEach(Watcher::start);
        holders.forEach(LeaseHolder::start);
    }

    /** Ends all faults and clients, waits until the members agree, and runs the final checks. */
    void end() throws Exception {
        peace = true;
        operator.forget();
        network.slowLinks().end();
        nemesis.relax();
        runUntil(this::idle, PEACE_MILLIS_MAX, Violation.NOT_WHOLE_IN_TIME, "clients come to an end");
        runUntil(this::settled, PEACE_MILLIS_MAX, Violation.NOT_WHOLE_IN_TIME, "all members have the same");
        runUntil(this::withoutLeases, LEASES_MILLIS_MAX, Violation.LEASE_TOO_LONG, "all leases end");
        runUntil(this::settled, PEACE_MILLIS_MAX, Violation.NOT_WHOLE_IN_TIME, "all members have the same again");
        if (v2 != null) {
            runUntil(v2::expired, LEASES_MILLIS_MAX, Violation.NOT_WHOLE_IN_TIME, "all due v2 keys expire");
        }
        long compacted = scheduler.nowMillis() + COMPACTION_MILLIS_MAX;
        runUntil(
                () -> scheduler.nowMillis() >= compacted || compactedEqually(),
                COMPACTION_MILLIS_MAX + 1,
                Violation.NOT_WHOLE_IN_TIME,
                "all members have compacted");
        // A fault that waited for an operation may have come last of all.
        runUntil(this::settled, PEACE_MILLIS_MAX, Violation.NOT_WHOLE_IN_TIME, "all members are there in the end");
        new FinalChecks(this).run();
        if (v2 != null) {
            v2.check();
        }
    }

    private boolean idle() {
        return clients.stream().allMatch(Client::idle) && holders.stream().allMatch(LeaseHolder::idle);
    }

    /** Deleting what is compacted goes on in the background. */
    private boolean compactedEqually() {
        return machines.stream()
                        .filter(Machine::inService)
                        .map(Machine::member)
                        .mapToLong(member -> member == null ? -1 : member.storedBytes())
                        .distinct()
                        .count()
                == 1;
    }

    private boolean withoutLeases() {
        Machine leader = leader();
        return leader != null && leader.member() != null && leader.member().leaseCount() == 0;
    }

    void runUntil(BooleanSupplier done, long millisMax, Violation late, String what) {
        long end = scheduler.nowMillis() + millisMax;
        while (!done.getAsBoolean()) {
            if (scheduler.nowMillis() > end) {
                throw late.found("not reached in time: " + what + "\n" + this);
            }
            MemberProcess did = scheduler.step();
            if (did != null) {
                did.machine().afterEvent(did);
            }
            nemesis.afterEvent(did);
            responseTimes.check();
            if (failure != null) {
                throw failure;
            }
        }
    }

    /** Every member has applied all there is, and every watcher has seen it. */
    private boolean settled() {
        Machine leader = leader();
        if (leader == null || leader.member() == null || (settings.reconfigures() && !operator.settled())) {
            return false;
        }
        long last = raft(leader).lastIndex();
        long revision = leader.member().revision();
        return raft(leader).committed() == last
                && leader.member().alarms().isEmpty()
                && levels.settled(leader.member())
                && machines.stream()
                        .filter(Machine::inService)
                        .allMatch(machine ->
                                machine.member() != null && machine.member().applied() == last)
                && watchers.stream().allMatch(watcher -> watched.last(watcher.name()) >= revision || revision == 1);
    }

    private static Raft raft(Machine machine) {
        return java.util.Objects.requireNonNull(machine.raft());
    }

    /** Who leads in the highest term, if anybody. */
    @Nullable
    Machine leader() {
        Machine latest = null;
        for (Machine machine : machines) {
            Raft raft = machine.raft();
            if (raft != null
                    && machine.member() != null
                    && raft.softState().role() == RaftRole.LEADER
                    && (latest == null || raft.term() > raft(latest).term())) {
                latest = machine;
            }
        }
        return latest;
    }

    /** Ends the simulation: something happened that must not. */
    void failed(Violation what, String who, Throwable cause) {
        if (failure == null) {
            // What was found while a member's own code ran comes here as that member's failure.
            failure = cause instanceof Violation.Found found
                    ? found
                    : new Violation.Found(what, who + ": " + cause + "\n" + this, cause);
        }
    }

    /** Whether a member may stop by itself. */
    boolean expectsEnd(Throwable cause) {
        return (settings.reconfigures() || machines.get(0).listed())
                && String.valueOf(cause.getMessage()).contains("permanently removed from the cluster");
    }

    @Nullable
    Machine machineAt(List<String> peerUrls) {
        return peerUrls.stream()
                .flatMap(url ->
                        machines.stream().filter(machine -> machine.address().wasEverAt(List.of(url))))
                .findFirst()
                .orElse(null);
    }

    Machine anyInService(Random choice) {
        List<Machine> serving = machines.stream().filter(Machine::inService).toList();
        return serving.get(choice.nextInt(serving.size()));
    }

    long snapshotNanosMax() {
        return TimeUnit.SECONDS.toNanos(SNAPSHOT_SECONDS_MAX);
    }

    long nextNumber() {
        return ++numbers;
    }

    boolean peace() {
        return peace;
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Settings settings() {
        return settings;
    }

    Network network() {
        return network;
    }

    Tally tally() {
        return tally;
    }

    RaftInvariants invariants() {
        return invariants;
    }

    ResponseTimes responseTimes() {
        return responseTimes;
    }

    LeaseLedger leases() {
        return leases;
    }

    Levels levels() {
        return levels;
    }

    Operator operator() {
        return operator;
    }

    Traps traps() {
        return nemesis.traps();
    }

    History history() {
        return history;
    }

    WatchLog watched() {
        return watched;
    }

    List<Machine> machines() {
        return machines;
    }

    List<Watcher> watchers() {
        return watchers;
    }

    Rafts rafts() {
        return rafts;
    }

    @Override
    public String toString() {
        return "at " + scheduler.nowMillis() + " ms, round trips of up to " + network.roundTripMillisMax() + " ms, "
                + settings + "\n"
                + machines.stream()
                        .filter(Machine::inService)
                        .map(Machine::toString)
                        .collect(Collectors.joining("\n"))
                + "\n" + watchers;
    }
}
