package dev.quoin.itests.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** The real etcd. A {@link PlainBuild} never finds it, so that a test that needs it and lacks the tag {@code ci} fails everywhere. */
public final class SystemEtcd {
    /** Debian's {@code etcd-server}, or what the environment variable {@code ETCD} names. */
    public static final Path SERVER = program("ETCD", "etcd");

    /** Debian's {@code etcd-client}, or what the environment variable {@code ETCDCTL} names. */
    public static final Path CLIENT = program("ETCDCTL", "etcdctl");

    private SystemEtcd() {}

    private static Path program(String variable, String name) {
        return PlainBuild.isRunning()
                ? Path.of("/only-for-tests-tagged-ci", name)
                : Path.of(System.getenv().getOrDefault(variable, "/usr/bin/" + name));
    }

    /** Skips the test if etcd is not installed. In CI that is a failure. */
    public static void assumeInstalled() {
        Assertions.assertFalse(PlainBuild.isRunning(), "a test that needs etcd must have @Tag(\"ci\")");
        boolean installed = Files.isExecutable(SERVER) && Files.isExecutable(CLIENT);
        Assertions.assertTrue(
                installed || System.getenv("CI") == null, "CI needs etcd: apt-get install etcd-server etcd-client");
        Assumptions.assumeTrue(installed, "etcd is not installed");
    }

    /**
     * Starts one member on a new or existing directory, and waits for {@code /version}: its health check would commit an
     * entry. Closing the member stops it with SIGTERM, so that its files are complete.
     */
    public static Server start(Path data, String... flags) throws IOException {
        Server etcd = Server.of(Server.Kind.ETCD, data).variable("TZ", "UTC").stoppedOnClose();
        return etcd.flags(flags).launch().awaitOrClose(started -> started.awaitAnswer("/version", "etcdserver"));
    }
}
