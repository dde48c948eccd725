package dev.quoin.itests.operations.torture;

import dev.quoin.itests.operations.torture.Connections.Protocol;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/** All clients, each on its thread, and the checks of what they saw. */
final class Workload implements AutoCloseable {
    private static final int WRITERS_PER_PROTOCOL = 2;

    private final List<Node> nodes;
    private final Connections connections;
    private final Administrator administrator;
    private final Findings findings;
    private final KeySpace v3 = new KeySpace(true);
    private final KeySpace v2 = new KeySpace(false);
    private final AtomicLong compactable = new AtomicLong();
    private final Outages outages = new Outages();
    private final Map<Client, Thread> threads = new LinkedHashMap<>();

    /** Of the member list and the auth state. */
    private final List<Observer> versionObservers = new ArrayList<>();

    Workload(List<Node> nodes, Connections connections, Administrator administrator, Findings findings) {
        this.nodes = nodes;
        this.connections = connections;
        this.administrator = administrator;
        this.findings = findings;
    }

    /** Starts the clients that write, read, watch, and hold leases and locks. */
    void startStoreClients(long seed) {
        Random seeds = new Random(seed);
        for (Protocol protocol : Protocol.values()) {
            KeySpace keys = protocol == Protocol.V2 ? v2 : v3;
            for (int i = 0; i < WRITERS_PER_PROTOCOL; i++) {
                List<Store> members = nodes.stream()
                        .map(node -> connections.store(protocol, node))
                        .toList();
                start(new Writer(clients(Writer.class).size(), members, keys, seeds.nextLong()));
            }
            for (Node node : nodes) {
                start(Watcher.over(connections.store(protocol, node), node, keys));
                start(new LeaseHolder(connections.store(protocol, node), node));
                start(new Locker(connections.store(protocol, node), node, keys));
                Store store = connections.store(protocol, node);
                start(new Observer(store + " revision", node, highest -> store.localRevision()));
            }
        }
    }

    void start(long seed) {
        startStoreClients(seed);
        for (Node node : nodes) {
            Session root = connections.session(node, "root");
            Session reader = connections.session(node, Administrator.READER);
            versionObservers.add(
                    new Observer("member list", node, highest -> administrator.memberListVersion(root, highest)));
            versionObservers.add(
                    new Observer("auth state", node, highest -> administrator.authVersion(reader, highest)));
            start(ForbiddenWriter.againstGuard(connections.session(Protocol.JSON, node, "root"), node));
            start(ForbiddenWriter.againstLimit(connections.session(node, "root"), node));
            start(new TenantWatcher(connections.session(node, Administrator.TENANT), node));
        }
        start(new SingletonObserver(nodes, connections));
        versionObservers.forEach(this::start);
        awaitProgress();
        // They have nothing to do until authentication is enabled.
        for (Protocol protocol : Protocol.values()) {
            nodes.forEach(node -> start(new AnonymousClient(protocol, node, connections)));
        }
    }

    /** Only once authentication is enabled: etcdctl 3.4 never sends a token if it started before, to etcd neither. */
    void startGoClients() throws IOException {
        for (Node node : nodes) {
            start(new GoWatcher(node, v3, connections.session(node, "root")));
            start(new GoLeaseHolder(node, connections.store(Protocol.GRPC, node), outages));
        }
    }

    /** Lets the history up to a revision be compacted, which no watcher and no waiter for a lock may need any more. */
    void compactUpTo(long revision) {
        if (compactable.getAndSet(revision) == 0) {
            nodes.forEach(node -> start(new Compactor(connections.session(node, "root"), node, compactable::get)));
        }
    }

    void start(Client client) {
        Thread thread = new Thread(() -> client.run(findings), client.name());
        thread.setDaemon(true);
        threads.put(client, thread);
        thread.start();
    }

    private <T extends Client> List<T> clients(Class<T> kind) {
        return threads.keySet().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    Outages outages() {
        return outages;
    }

    /** Fails if a process has ended by itself or a client has seen a violation. */
    void requireHealthy() {
        nodes.forEach(Node::requireAlive);
        findings.requireNone();
    }

    /** Waits until every single client has succeeded again; returns a revision that all of them have left behind. */
    long awaitProgress() {
        long before = v3.lastWrite();
        Map<Client, BooleanSupplier> progress = new HashMap<>();
        threads.keySet().forEach(client -> progress.put(client, client.progress()));
        await(
                "make no progress",
                clients(Client.class),
                client -> Objects.requireNonNull(progress.get(client)).getAsBoolean());
        return before;
    }

    /** Waits until some more writes are acknowledged. */
    void awaitWrites(int count) {
        long enough = v3.lastWrite() + count;
        await("cannot write", clients(Writer.class), writer -> v3.lastWrite() >= enough);
    }

    /** Waits until every member has shown this version of the member list and of the auth state. */
    void awaitVersion(long version) {
        await("do not see version " + version, versionObservers, observer -> observer.highest() >= version);
    }

    private <T extends Client> void await(String complaint, List<T> clients, Predicate<T> done) {
        try {
            Waiting.await(complaint)
                    .failFast(this::requireHealthy)
                    .until(() -> clients.stream().allMatch(done));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "these clients " + complaint + ":"
                            + clients.stream()
                                    .filter(done.negate())
                                    .map(client -> "\n  " + client)
                                    .collect(Collectors.joining()),
                    e);
        }
        requireHealthy();
    }

    /** Ends the writers and judges the histories. */
    void finish() {
        List<Writer> writers = clients(Writer.class);
        writers.forEach(Client::stop);
        List<GoLeaseHolder> holders = clients(GoLeaseHolder.class);
        var renewed = holders.stream().collect(Collectors.toMap(holder -> holder, GoLeaseHolder::renewsAgain));
        await(
                "did not renew their lease after the last fault",
                holders,
                holder -> renewed.get(holder).getAsBoolean());
        await(
                "do not end",
                writers,
                writer -> !Objects.requireNonNull(threads.get(writer)).isAlive());
        writers.get(0).readAll();
        writers.get(writers.size() - 1).readAll();
        await("miss the last write", clients(Watcher.class), Watcher::hasSeenLastWrite);
        v3.check();
        v2.check();
        requireHealthy();
    }

    /** The successes of each kind of client. */
    Map<String, Long> successes() {
        return threads.keySet().stream()
                .collect(Collectors.groupingBy(
                        client -> client.name().replaceFirst("( on m)? ?\\d+$", ""),
                        TreeMap::new,
                        Collectors.summingLong(Client::successes)));
    }

    @Override
    public void close() {
        threads.keySet().forEach(Client::close);
        threads.values().forEach(Thread::interrupt);
    }
}
