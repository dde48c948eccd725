package dev.quoin.compat.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/etcdctl} as a process against Quoin: bytes in any locale, signals, and child programs. */
@Timeout(180)
class ShippedEtcdctlTest {
    private static final String SCRIPT = """
            set -e
            etcdctl put "$(printf 'k\\303\\274\\377')" "$(printf '\\376')"
            etcdctl get k --prefix --hex
            etcdctl lock job -- sh -c 'echo "$LC_ALL ${ETCD_LOCK_KEY%/*}"; exit 3' 2>/dev/null || echo "exit $?"
            etcdctl lock job -- sh -c 'printf %s "$1" | od -An -tx1 >&3; exit 4' sh "$(printf 'a\\377')" 3>&1 2>/dev/null || echo "exit $?"
            mkfifo held
            etcdctl lock job >held &
            { read -r key; read -r value; } <held
            kill -INT $!
            wait $!
            echo "released [$(etcdctl get job --prefix)]"
            etcdctl watch k --prefix --rev 1 >held &
            exec 3<held
            read -r event <&3
            echo "catches SIGTERM: $((0x$(sed -n 's/^SigCgt:.//p' /proc/$!/status | cut -c13-) >> 14 & 1))"
            kill $!
            wait $! 2>/dev/null || echo "exit $?"
            """;

    @Test
    void servesAShellScript(@TempDir Path directory) throws Exception {
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, directory.resolve("data"))) {
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", SCRIPT)
                    .directory(directory.toFile())
                    .redirectErrorStream(true);
            shell.environment().put("PATH", Distribution.program("etcdctl").getParent() + ":" + System.getenv("PATH"));
            shell.environment().put("ETCDCTL_ENDPOINTS", server.endpoint());
            shell.environment().put("ETCDCTL_COMMAND_TIMEOUT", "60s");
            shell.environment().put("LC_ALL", "C");
            assertThat(Program.output(shell)).isEqualTo("""
                            OK
                            \\x6b\\xc3\\xbc\\xff
                            \\xfe
                            C job
                            exit 3
                             61 ff
                            exit 4
                            released []
                            catches SIGTERM: 0
                            exit 143
                            """);
        }
    }

    /** The JVM would remember the failure for 10 s. The hosts file is a pipe that is empty for the first lookup only. */
    @Test
    void asksAgainForANameThatDidNotResolve(@TempDir Path directory) throws Exception {
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, directory.resolve("data"))) {
            ProcessBuilder shell = new ProcessBuilder("sh", "-c", """
                            mkfifo hosts
                            echo '127.0.0.1 late.test' >known
                            { mv known hosts; } >hosts &
                            etcdctl --dial-timeout=9s --command-timeout=9s put key value
                            """)
                    .directory(directory.toFile())
                    .redirectErrorStream(true);
            shell.environment().put("PATH", Distribution.program("etcdctl").getParent() + ":" + System.getenv("PATH"));
            shell.environment().put("ETCDCTL_ENDPOINTS", "late.test:" + server.clientPort());
            shell.environment().put("QUOIN_ETCDCTL_OPTS", "-Djdk.net.hosts.file=hosts");
            assertThat(Program.output(shell)).isEqualTo("OK\n");
        }
    }

    @Test
    void endsOnSigtermAsTheFirstProcessOfAContainer(@TempDir Path directory) throws Exception {
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, directory.resolve("data"))) {
            String etcdctl = Distribution.program("etcdctl").toString();
            String endpoints = "--endpoints=" + server.endpoint();
            server.print("put", "first-process", "v");
            ProcessBuilder container = new ProcessBuilder(
                    "unshare",
                    "--map-root-user",
                    "--pid",
                    "--kill-child",
                    etcdctl,
                    endpoints,
                    "watch",
                    "first-process",
                    "--rev=1");
            try (Program watch = Program.start(container, directory.resolve("log"))) {
                watch.awaitLine("PUT");
                watch.process().children().forEach(ProcessHandle::destroy);
                assertThat(watch.awaitExit()).isEqualTo(143);
            }
        }
    }
}
