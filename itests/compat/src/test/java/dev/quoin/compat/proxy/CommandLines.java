package dev.quoin.compat.proxy;

import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Processes of {@code etcd} with a command line of their own: proxies, and members without {@code --initial-cluster}. */
public final class CommandLines {
    private CommandLines() {}

    /** {@code PORT} in an argument stands for the process's client port. */
    public static Server start(Server.Kind kind, Path directory, Map<String, String> variables, List<String> arguments)
            throws IOException {
        return Server.of(kind, directory)
                .at(Release.INSTALLED)
                .variables(variables)
                .commandLine(arguments)
                .launch();
    }

    public static Server start(Server.Kind kind, Path directory, String... arguments) throws IOException {
        return start(kind, directory, Map.of(), List.of(arguments));
    }

    static Server atLevel(String level, Path directory, List<String> arguments) throws IOException {
        return Server.of(Server.Kind.QUOIN, directory)
                .at(Release.named(level))
                .commandLine(arguments)
                .launch();
    }

    public static Server grpcProxy(Server.Kind kind, Path directory, String endpoint, String... more)
            throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("grpc-proxy", "start", "--listen-addr=127.0.0.1:PORT", "--endpoints=" + endpoint));
        // etcd's proxy dials its advertised address, whose default is not this test's.
        arguments.add("--advertise-client-url=");
        arguments.addAll(List.of(more));
        return start(kind, directory, Map.of(), arguments);
    }

    /** The flags of a member that listens on its client port and on the given peer port. */
    public static List<String> member(String name, int peerPort, String... more) {
        String client = "http://127.0.0.1:PORT";
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> flags = new ArrayList<>(List.of(
                "--name=" + name,
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer));
        flags.addAll(List.of(more));
        return flags;
    }
}
