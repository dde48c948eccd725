package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.server.OpenedMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Copies with {@code --members} whose operator edits the list, and what must hold after each thing that the operator has done. */
final class OperatedCopies {

    /** A shorter list and a successor each wait 30 s for a silent voter, and copies join one after the other. */
    private static final long RECOVERY_MILLIS_MAX = 240_000;

    /** A start, an election and a round of questions, each with its time-out. */
    static final long NOTICE_MILLIS = 20_000;

    private static final String TOKEN = "etcd-cluster";

    private record Setup(String name, Map<String, String> list, String token) {
        String url(Machine machine) {
            return list.getOrDefault(name, machine.address().namedUrl());
        }
    }

    private final World world;
    private final ListedWrites writes;
    private final List<Machine> listed;
    private final Map<Machine, String> names = new HashMap<>();
    private final Map<Machine, Setup> setups = new HashMap<>();
    private List<Machine> listedBefore = List.of();
    private boolean authenticates;

    OperatedCopies(World world, Random random) {
        this.world = world;
        listed = new ArrayList<>(world.machines().subList(0, world.settings().initialMembers()));
        writes = new ListedWrites(
                world,
                random,
                () -> listed.stream().filter(machine -> !isStranger(machine)).toList());
        world.machines().forEach(machine -> names.put(machine, machine.name()));
    }

    /** Returns the copies that the operator means to have, which the caller may change. */
    List<Machine> listed() {
        return listed;
    }

    /** Returns the copies that the cluster had when it was last whole. */
    List<Machine> listedBefore() {
        return listedBefore;
    }

    List<Machine> spares() {
        return world.machines().stream()
                .filter(machine -> !listed.contains(machine))
                .toList();
    }

    ListedWrites writes() {
        return writes;
    }

    String name(Machine machine) {
        return names.get(machine);
    }

    void rename(Machine machine, String name) {
        names.put(machine, name);
    }

    /** Returns the peer URLs by name, as they should be listed now. */
    Map<String, String> list() {
        Map<String, String> list = new TreeMap<>();
        listed.forEach(machine -> list.put(name(machine), machine.address().namedUrl()));
        return list;
    }

    /** Returns the list with {@code https} in place of {@code http}, or the reverse. */
    Map<String, String> listWithOtherScheme() {
        Map<String, String> list = list();
        list.replaceAll(
                (name, url) -> url.startsWith("https") ? url.replace("https", "http") : url.replace("http", "https"));
        return list;
    }

    /** Only with peer certificates may the operator then restart the copies in any order. */
    void enableAuthentication() {
        world.machines().forEach(machine -> machine.address().certify());
        new DistantCluster(world, () -> {}).enableAuthentication();
        authenticates = true;
    }

    boolean authenticates() {
        return authenticates;
    }

    /** Starts or restarts a copy with a list, which may lack it. */
    void restart(Machine machine, String name, Map<String, String> list, int downMillis) {
        start(machine, new Setup(name, list, TOKEN), downMillis);
    }

    /** Starts or restarts a copy with the flags of its last start. */
    void restartUnchanged(Machine machine, int downMillis) {
        start(machine, setups.get(machine), downMillis);
    }

    /** Starts a member of another cluster, which gets no writes. */
    void startStranger(Machine machine, String name, Map<String, String> list) {
        start(machine, new Setup(name, list, "other"), 0);
    }

    private void start(Machine machine, Setup setup, int downMillis) {
        setups.put(machine, setup);
        machine.decommissionKeepingDisk();
        machine.commission(
                Map.of(
                        "name",
                        setup.name(),
                        "members",
                        setup.list().entrySet().stream().map(Object::toString).toArray(String[]::new),
                        "initial$_$cluster$_$token",
                        setup.token(),
                        "initial$_$advertise$_$peer$_$urls",
                        new String[] {setup.url(machine)}),
                downMillis);
    }

    /** Returns whether a machine was started for this cluster, and with a URL that leads to it. */
    boolean runsAsListed(Machine machine) {
        return !isStranger(machine)
                && machine.address().isAt(List.of(setups.get(machine).url(machine)));
    }

    private boolean isStranger(Machine machine) {
        return setups.containsKey(machine) && !setups.get(machine).token().equals(TOKEN);
    }

    void restart(Machine machine, int downMillis) {
        restart(machine, name(machine), list(), downMillis);
    }

    void pass(long millis) {
        long end = world.scheduler().nowMillis() + millis;
        world.scheduler().afterMillis(millis, () -> {});
        world.runUntil(() -> world.scheduler().nowMillis() >= end, millis, Violation.NOT_WHOLE_IN_TIME, "time passes");
    }

    /**
     * Heals the network, and requires that no write is lost, that one history is served, and that the voters come to equal the list.
     *
     * @param undecidable whether a person has to choose the data even if no two copies have keys that the other lacks
     */
    void settle(boolean undecidable) {
        world.network().heal();
        pass(NOTICE_MILLIS);
        requireOneHistory();
        Set<String> before = writes.acknowledged();
        for (int i = 0; i < 4 && !isWhole(); i++) {
            pass(NOTICE_MILLIS);
        }
        writes.requireOn(listed, before);
        if (!isWhole() && (undecidable || haveConflictingKeys())) {
            chooseOneHistory();
        }
        awaitWhole();
    }

    void await(String otherwise, long millisMax, BooleanSupplier done) {
        long end = world.scheduler().nowMillis() + millisMax;
        while (!done.getAsBoolean()) {
            if (world.scheduler().nowMillis() > end) {
                throw Violation.MEMBERSHIP.found(otherwise + "\n" + world);
            }
            pass(500);
        }
    }

    void awaitWhole() {
        await("the voters are not " + list(), RECOVERY_MILLIS_MAX, this::isWhole);
        listedBefore = List.copyOf(listed);
        Set<String> keys = writes.acknowledged();
        pass(3_000);
        listed.forEach(machine -> writes.requireOn(List.of(machine), keys));
    }

    private boolean isWhole() {
        Set<List<String>> urls = list().values().stream().map(List::of).collect(Collectors.toSet());
        return listed.stream()
                .allMatch(machine -> Copies.votes(machine)
                        && machine.member().service().hasLeader()
                        && machine.member().members().size() == listed.size()
                        && urls.equals(Set.copyOf(machine.member().members().values()))
                        && listed.stream().allMatch(other -> isOneHistory(machine, other)));
    }

    /** A write that one copy acknowledges must reach every copy that serves. */
    private void requireOneHistory() {
        Set<String> keys = new HashSet<>();
        List<Machine> serving = listed.stream().filter(OperatedCopies::serves).toList();
        serving.forEach(machine -> writes.put(machine, keys::add));
        pass(2_000);
        Set<String> acknowledged = Set.copyOf(keys);
        pass(3_000);
        for (Machine machine : serving) {
            if (serves(machine) && !machine.member().keys().containsAll(acknowledged)) {
                throw Violation.TWO_CLUSTERS.found(machine.name() + " serves without " + acknowledged + "\n" + world);
            }
        }
    }

    static boolean serves(Machine machine) {
        Answer<RangeResponse> answer = new Answer<>();
        RangeRequest read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setSerializable(true)
                .build();
        if (machine.member() != null) {
            machine.member().gated().range(Caller.LOCAL, read, answer);
        }
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    private boolean haveConflictingKeys() {
        List<Set<String>> held = listed.stream()
                .map(machine -> ListedWrites.heldBy(List.of(machine)))
                .toList();
        return held.stream()
                .anyMatch(one -> held.stream().anyMatch(other -> !one.containsAll(other) && !other.containsAll(one)));
    }

    /** Takes the way out that the members name: empties the data directories of all histories but one, which is forced if it has no leader. */
    private void chooseOneHistory() {
        Machine kept = Collections.max(
                listed.stream().filter(machine -> machine.member() != null).toList(),
                Comparator.comparing(
                                (Machine machine) -> machine.member().service().hasLeader() && serves(machine))
                        .thenComparing(machine -> machine.member().keys().size()));
        List<Machine> others =
                listed.stream().filter(machine -> !isOneHistory(kept, machine)).toList();
        others.forEach(machine -> machine.loseDisk(100));
        pass(NOTICE_MILLIS);
        if (kept.member() != null && !kept.member().service().hasLeader()) {
            kept.touch(ListMistakes.FORCE);
            pass(NOTICE_MILLIS);
        }
        Set<String> before = writes.acknowledged();
        pass(3_000);
        writes.giveUp(before, ListedWrites.heldBy(List.of(kept)));
    }

    static boolean isOneHistory(Machine one, Machine other) {
        OpenedMember a = one.member();
        OpenedMember b = other.member();
        return a != null
                && b != null
                && a.clusterId() == b.clusterId()
                && (a.id() != b.id() || one == other)
                && a.members(false).contains(b.id())
                && b.members(false).contains(a.id());
    }
}
