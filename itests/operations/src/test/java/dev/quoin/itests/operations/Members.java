package dev.quoin.itests.operations;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The settings of this module's members, and what its tests ask of their processes. */
public final class Members {

    private static final List<Server.Kind> THREE = Collections.nCopies(3, Server.Kind.QUOIN);

    private Members() {}

    /** A single member that does not run yet. */
    static Server alone(Path data, String... flags) {
        return configure(Server.of(Server.Kind.QUOIN, data)).flags(flags);
    }

    /** The same in the tests' JVM, also with {@code -Dfull}: a start costs a fraction of a process's. */
    static Server embedded(Path data, String... flags) {
        return alone(data, flags).alwaysEmbedded();
    }

    private static Server configure(Server member) {
        return member.variable("QUOIN_HEAP", "300m").stoppedOnClose();
    }

    static Cluster embedThree(Path directory, int electionMillis) throws IOException {
        return startThree(
                directory,
                member -> member.alwaysEmbedded()
                        .flags("--heartbeat-interval=50", "--election-timeout=" + electionMillis));
    }

    /** Starts three members, and waits until all are ready. */
    public static Cluster startThree(Path directory, Consumer<Server> setUp) throws IOException {
        return start(Cluster.of(directory, THREE, member -> setUp.accept(configure(member))));
    }

    /** The same, with relays between the members that give them a round-trip time. */
    public static Cluster startThree(Path directory, Duration roundTrip, Consumer<Server> setUp) throws IOException {
        Cluster cluster = Cluster.linked(directory, THREE, member -> setUp.accept(configure(member)));
        cluster.links().roundTrip(roundTrip);
        cluster.links().forwardRefusals();
        return start(cluster);
    }

    private static Cluster start(Cluster cluster) throws IOException {
        cluster.start();
        try {
            cluster.members().forEach(Server::awaitReady);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Waits until the member answers. */
    static StatusResponse status(Server member) {
        try (Client client = new Client(member)) {
            return Await.answer("the status", () -> {
                client.reconnect();
                return client.status();
            });
        }
    }

    /** Runs {@code bin/quoin} as a process, with the member's directory in {@code ETCD_DATA_DIR}. */
    static Output script(Server member, String... arguments) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(Distribution.program("quoin").toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("ETCD_DATA_DIR", member.data().toString());
        return Program.run(builder, "");
    }

    /** How many class loaders of bundles the process has. The histogram forces a full collection, and GC.run only a concurrent one. */
    static long bundleLoaders(Server member) throws IOException {
        Program.output("jcmd", member.pid(), "GC.class_histogram");
        return Program.output("jcmd", member.pid(), "VM.classloader_stats")
                .lines()
                .filter(line -> line.contains("BundleClassLoader"))
                .count();
    }

    /** Names of the process's threads, without the numbers in them. */
    static List<String> threads(Server member) throws IOException {
        return Program.output("jcmd", member.pid(), "Thread.print")
                .lines()
                .filter(line -> line.startsWith("\""))
                .map(line -> line.substring(1, line.indexOf('"', 1)))
                .map(name -> name.replaceAll("[0-9]+", "N"))
                .sorted()
                .toList();
    }
}
