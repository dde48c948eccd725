package dev.quoin.simulation;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.Caller;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.server.OpenedMember;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A client that writes new keys through any copy that takes them, and the keys that must not be lost. */
final class ListedWrites {
    private final World world;
    private final Random random;
    private final Supplier<List<Machine>> copies;
    private final Set<String> acknowledged = new TreeSet<>();
    private boolean paused;

    ListedWrites(World world, Random random, Supplier<List<Machine>> copies) {
        this.world = world;
        this.random = random;
        this.copies = copies;
    }

    void start() {
        world.scheduler().afterMillis(1 + random.nextInt(1_500), this::start);
        if (!paused) {
            put(copies.get().get(random.nextInt(copies.get().size())), key -> {});
        }
    }

    void pause(boolean now) {
        paused = now;
    }

    void put(Machine machine, Consumer<String> done) {
        OpenedMember member = machine.member();
        if (member != null) {
            String key = "k" + world.nextNumber();
            Answer<PutResponse> answer = new Answer<>();
            PutRequest request =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
            world.scheduler()
                    .at(
                            world.scheduler().now(),
                            machine.process(),
                            () -> member.gated().put(Caller.LOCAL, request, answer));
            var unused = answer.thenRun(() -> {
                acknowledged.add(key);
                done.accept(key);
            });
        }
    }

    /** Returns the keys that have been acknowledged so far, and that nobody has given up. */
    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /** Records that an operator has given up those of the keys that are not kept. */
    void giveUp(Set<String> keys, Set<String> kept) {
        acknowledged.removeIf(key -> keys.contains(key) && !kept.contains(key));
    }

    /** Records that an operator has gone back to a snapshot with these keys. */
    void restore(Set<String> keys) {
        acknowledged.clear();
        acknowledged.addAll(keys);
    }

    static Set<String> heldBy(List<Machine> machines) {
        return machines.stream()
                .map(Machine::member)
                .filter(Objects::nonNull)
                .flatMap(member -> member.keys().stream())
                .collect(Collectors.toSet());
    }

    /** Requires that each of the keys is on at least one of the machines. */
    void requireOn(List<Machine> machines, Set<String> keys) {
        Set<String> lost = new TreeSet<>(keys);
        lost.removeAll(heldBy(machines));
        if (!lost.isEmpty()) {
            List<String> names = machines.stream().map(Machine::name).toList();
            throw Violation.ACKNOWLEDGED_WRITE.found(lost + " are not on " + names + "\n" + world);
        }
    }
}
