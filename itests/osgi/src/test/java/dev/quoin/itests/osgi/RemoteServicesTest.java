package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Aries RSA in two Karafs without members, which find each other through a member of Quoin. */
@Tag("long")
final class RemoteServicesTest {
    private static final String REMOTE = "(quoin.role=remote)";

    @TempDir
    Path directory;

    private KarafContainer karaf(String name) throws Exception {
        return KarafContainer.unpacked(Files.createDirectory(directory.resolve(name)));
    }

    private static void install(KarafContainer karaf, String endpoint, Path application) throws Exception {
        karaf.write("dev.quoin.client", Map.of("endpoints", endpoint));
        karaf.write("dev.quoin.rsa.discovery", Map.of("client.target", REMOTE, "ttl", "5"));
        String aries = Stream.of("spi", "core", "provider.tcp", "topology-manager")
                .map(part -> Path.of(System.getProperty("quoin.containers"), "org.apache.aries.rsa." + part + ".jar")
                        .toUri()
                        .toString())
                .collect(Collectors.joining(" "));
        karaf.shell("kar:install --no-start "
                + Path.of(System.getProperty("quoin.kar")).normalize().toUri()
                + "; feature:install quoin-rsa-discovery quoin-singleton quoin-cluster-config; bundle:install -s "
                + aries + " " + application.toUri());
    }

    @Test
    void aServiceIsCalledFromAnotherKarafAndDisappearsWithItsOwn() throws Exception {
        SystemEtcd.assumeInstalled();
        ApplicationBundle application = new ApplicationBundle(directory);
        try (KarafContainer exporter = karaf("exporter");
                KarafContainer caller = karaf("caller");
                Server store =
                        Server.of(Server.Kind.QUOIN, directory.resolve("store")).start();
                TcpRelay relay = new TcpRelay(store.clientPort())) {
            try {
                store.print("put", "/quoin/rsa/junk", "{}");
                install(exporter, relay.url(), application.exporter(Ports.free()));
                install(caller, store.endpoint(), application.caller("caller"));
                String called = "up hello caller from " + exporter.pid();
                application.await("caller", called);
                assertThat(caller.log()).contains("ignored the endpoint \"/quoin/rsa/junk\"");

                relay.cut();
                application.await("caller", called, "down");
                relay.restore();
                application.await("caller", called, "down", called);

                Program.output("kill", "-KILL", exporter.pid());
                application.await("caller", called, "down", called, "down");

                caller.write("dev.quoin.config", Map.of("client.target", REMOTE));
                store.print("put", "/quoin/config/app~x", "{\"port:Integer\": 8181}");
                KarafContainer.await("the configuration")
                        .until(() -> caller.shell("config:list '(service.factoryPid=app)'")
                                .contains("port = 8181"));
                store.print("del", "/quoin/config/app~x");
                Await.until("its deletion", () -> caller.log().contains("deleted the configuration app~x"));

                caller.write("dev.quoin.singleton", Map.of("client.target", REMOTE, "groups", "jobs", "ttl", "5"));
                caller.deploy(application.singleton("leader"));
                application.await("leader", "up \\d+");
                store.pause();
                application.await("leader", "up \\d+", "down");
            } finally {
                for (KarafContainer karaf : List.of(exporter, caller)) {
                    Files.writeString(Path.of("target", "karaf-" + karaf.home().getFileName() + ".log"), karaf.log());
                }
            }
        }
    }
}
