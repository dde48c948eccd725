package dev.quoin.itests.operations.torture;

import dev.quoin.itests.operations.Repacked;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Carries out faults. Each one ends with all members serving again. */
final class Injector {
    /** Long enough for Go's clients, which back off, to reconnect to a member that has no quorum. */
    private static final Duration ALONE = Duration.ofSeconds(4);

    /** The other members take so many writes while a bundle is stopped. */
    private static final int WRITES_WHILE_STOPPED = 5;

    private static final Duration BETWEEN_PAGES = Duration.ofMillis(200);
    private static final String OURS = "dev.quoin.";

    private final List<Node> nodes;
    private final Workload workload;
    private final Connections connections;
    private final Path jars;
    private final Path logs;
    private int updates;

    Injector(List<Node> nodes, Workload workload, Connections connections, Path jars, Path logs) {
        this.nodes = nodes;
        this.workload = workload;
        this.connections = connections;
        this.jars = jars;
        this.logs = logs;
    }

    void inject(Fault fault, Node node) throws IOException {
        workload.outages().begin();
        switch (fault.kind()) {
            case KILL_ALL -> killAll(node, fault.choice());
            case KILL, RESTART -> {
                node.end(fault.kind() == Fault.Kind.KILL);
                node.launch(fault.choice(), logs);
                awaitReady(node);
            }
            case UPDATE -> update(node, fault.bundle());
            case STOP -> stopAndStart(node, fault.bundle());
            case SWITCH_ENGINE -> switchEngine(node, fault.choice());
        }
        workload.outages().end();
    }

    private void awaitReady(Node node) throws IOException {
        awaitPage(node, "/health", "\"health\":\"true\"");
        node.member().awaitReady();
    }

    private void awaitPage(Node node, String path, String text) {
        Waiting.await(path + " of " + node + " says " + text)
                .pollInterval(BETWEEN_PAGES)
                .failFast(() -> nodes.forEach(Node::requireAlive))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> connections.page(node, path).contains(text));
    }

    private void killAll(Node first, boolean classArchive) throws IOException {
        List<Node> others = nodes.stream().filter(node -> !node.equals(first)).toList();
        first.end(true);
        for (Node node : others) {
            node.end(true);
        }
        first.launch(classArchive, logs);
        awaitPage(first, "/version", "etcdserver");
        Waiting.await("the member stays up alone")
                .during(ALONE)
                .failFast(() -> nodes.forEach(Node::requireAlive))
                .until(() -> true);
        others.get(0).launch(true, logs);
        others.get(1).launch(!classArchive, logs);
        for (Node node : nodes) {
            awaitReady(node);
        }
    }

    /** One of our bundles gets a new version; a library is loaded again from its jar. */
    private void update(Node node, String bundle) throws IOException {
        List<String> command = new ArrayList<>(List.of("bundle", "update", bundle));
        if (bundle.startsWith(OURS)) {
            command.add(Repacked.version(bundle.substring(OURS.length()), "9.0." + ++updates, jars)
                    .toString());
        }
        // Requests wait for a bundle that is replaced by itself. A refresh may take away the bundle that tells them to.
        boolean refreshes =
                !bundle.startsWith(OURS) || bundle.substring(OURS.length()).matches("api|rpc|client|lib\\..*");
        if (refreshes) {
            node.beginBundleChange();
        }
        node.quoin(command.toArray(String[]::new));
        awaitReady(node);
        if (refreshes) {
            node.endBundleChange();
        }
    }

    private void stopAndStart(Node node, String bundle) throws IOException {
        node.beginBundleChange();
        node.quoin("bundle", "stop", bundle);
        if (!bundle.equals(OURS + "endpoint")) {
            Waiting.await("a member that lacks a bundle does not hold requests")
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> !connections.page(node, "/v2/keys/").isEmpty());
        }
        workload.awaitWrites(WRITES_WHILE_STOPPED);
        node.quoin("bundle", "start", bundle);
        awaitReady(node);
        node.endBundleChange();
    }

    private static void switchEngine(Node node, boolean last) {
        List<String> unused = node.list("backends", "backend", "list").stream()
                .filter(engine -> !engine.get("active").getAsBoolean())
                .map(engine -> engine.get("name").getAsString())
                .toList();
        node.quoin("backend", "switch", unused.get(last ? unused.size() - 1 : 0));
    }
}
