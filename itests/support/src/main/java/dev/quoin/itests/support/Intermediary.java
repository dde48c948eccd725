package dev.quoin.itests.support;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** What users put between a client and the members. Debian's HAProxy and nginx have the settings that the manual prints. */
public enum Intermediary {
    ETCD_PROXY(""),
    ETCD_GATEWAY(""),
    QUOIN_PROXY(""),
    QUOIN_GATEWAY(""),
    HAPROXY_TCP("HAProxy, per connection"),
    HAPROXY("HAProxy, per request"),
    /** Calls share the connections to a member, as the manual advises for a newer HAProxy than Debian 12 has. */
    HAPROXY_SHARED("HAProxy, per request"),
    NGINX("nginx");

    private static final Path MANUAL = Path.of("../../distribution/docs/proxies.md");
    private static final int MEMBERS_IN_MANUAL = 3;
    private static final String NO_SHARING = " max-reuse 0";

    /** One that has passed on a read. */
    public record Running(Program program, int port) implements Closeable {
        @Override
        public void close() {
            program.close();
        }
    }

    private final String heading;

    Intermediary(String heading) {
        this.heading = heading;
    }

    public Running start(Path directory, List<Server> members) throws IOException {
        return start(directory, members, Server::clientPort);
    }

    /** Calls go to {@code callPort}, and a balancer's health checks to the client port. */
    public Running start(Path directory, List<Server> members, ToIntFunction<Server> callPort) throws IOException {
        int port = Ports.free();
        Path own = Files.createDirectories(directory.resolve("intermediary-" + port))
                .toAbsolutePath();
        Running running = heading.isEmpty()
                ? startProxy(own, members, callPort)
                : new Running(startBalancer(own, settings(members, callPort, port)), port);
        boolean answered = false;
        try (Client client = new Client(running.port())) {
            running.program().await("an answer through " + this, () -> client.revision() > 0);
            answered = true;
        } finally {
            if (!answered) {
                running.close();
            }
        }
        return running;
    }

    private Running startProxy(Path directory, List<Server> members, ToIntFunction<Server> callPort)
            throws IOException {
        String listen = "--listen-addr=127.0.0.1:PORT";
        String endpoints = members.stream()
                .map(member -> "127.0.0.1:" + callPort.applyAsInt(member))
                .collect(Collectors.joining(",", "--endpoints=", ""));
        // etcd's proxy dials its advertised address, whose default is not this one's.
        List<String> arguments = this == ETCD_PROXY || this == QUOIN_PROXY
                ? List.of("grpc-proxy", "start", listen, endpoints, "--advertise-client-url=")
                : List.of("gateway", "start", listen, endpoints, "--retry-delay=1s");
        Server.Kind kind = this == ETCD_PROXY || this == ETCD_GATEWAY ? Server.Kind.ETCD : Server.Kind.QUOIN;
        List<Release> releases = Release.tested();
        Server proxy = Server.of(kind, directory)
                .at(releases.get(releases.size() - 1))
                .commandLine(arguments)
                .launch();
        return new Running(proxy, proxy.clientPort());
    }

    private Program startBalancer(Path directory, String settings) throws IOException {
        String file = Files.writeString(directory.resolve("settings"), settings).toString();
        ProcessBuilder command = this == NGINX
                ? new ProcessBuilder("/usr/sbin/nginx", "-p", directory.toString(), "-e", "stderr", "-c", file)
                : new ProcessBuilder("/usr/sbin/haproxy", "-db", "-n", "2000", "-f", file);
        return Program.start(command, directory.resolve("log"));
    }

    private String settings(List<Server> members, ToIntFunction<Server> callPort, int port) throws IOException {
        String page = Files.readString(MANUAL);
        String text = page.substring(page.indexOf("## " + heading)).split("```\\w*\n", -1)[1];
        for (int i = 0; i < MEMBERS_IN_MANUAL; i++) {
            String address = "10.0.0." + (i + 1) + ":2379";
            if (i < members.size()) {
                Server member = members.get(i);
                String check = this == NGINX ? "" : " port " + member.clientPort();
                text = text.replace(address, "127.0.0.1:" + callPort.applyAsInt(member) + check);
            } else {
                text = text.replaceFirst(".*" + address + ".*\n", "");
            }
        }
        text = text.replaceFirst("(bind|listen) :?2379", "$1 127.0.0.1:" + port);
        if (this == HAPROXY_SHARED) {
            if (!text.contains(NO_SHARING)) {
                throw new AssertionError("the manual no longer has" + NO_SHARING);
            }
            text = text.replace(NO_SHARING, "");
        }
        if (this != NGINX) {
            // etcd 3.4 has no /readyz.
            return members.get(0).kind() == Server.Kind.ETCD ? text.replace("/readyz", "/version") : text;
        }
        StringBuilder local = new StringBuilder("http { access_log off;");
        for (String module : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
            local.append(module).append("_temp_path temp;");
        }
        return "daemon off; master_process off; pid pid;" + text.replace("http {", local);
    }
}
