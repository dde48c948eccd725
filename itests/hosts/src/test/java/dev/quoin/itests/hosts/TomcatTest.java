package dev.quoin.itests.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A web application is redeployed through Tomcat's manager, and Tomcat's own detectors find no thread and no class loader of it. */
@Tag("long")
final class TomcatTest {
    private static final int REDEPLOYMENTS = 1;
    private static final String LOGIN = "Basic " + Base64.getEncoder().encodeToString("admin:pear".getBytes(UTF_8));

    private static HostProject shop;

    private final int port = Ports.free();

    @TempDir
    Path directory;

    @BeforeAll
    static void build(@TempDir Path files) throws IOException {
        shop = HostProject.copy("tomcat", files);
        shop.maven("package");
    }

    @Test
    void aClosedClientLeavesNothing() throws IOException {
        try (Server member = Server.of(Server.Kind.QUOIN, directory.resolve("data"))) {
            member.start();
            redeploy("-Dshop.url=" + member.endpoint());
        }
    }

    @Test
    void aClosedMemberLeavesNothing() throws IOException {
        redeploy("-Dshop.data=%s -Dshop.url=http://127.0.0.1:%d -Dshop.peer=http://127.0.0.1:%d"
                .formatted(directory.resolve("data"), Ports.free(), Ports.free()));
    }

    private void redeploy(String properties) throws IOException {
        try (Program tomcat = Program.start(catalina(properties), directory.resolve("catalina.out"))) {
            tomcat.awaitLine("Server startup in");
            for (int visit = 1; visit <= 1 + REDEPLOYMENTS; visit++) {
                assertThat(manager("deploy?path=/shop&update=true&war=file:" + shop.path("target/shop.war")))
                        .as(tomcat::tail)
                        .startsWith("OK");
                assertThat(Http.get(url("/shop/visits"))).isEqualTo(Integer.toString(visit));
            }
            assertThat(manager("undeploy?path=/shop")).startsWith("OK");
            Await.that("the collection of the class loaders")
                    .pollInterval(Duration.ofSeconds(2))
                    .untilAsserted(() ->
                            assertThat(manager("findleaks?statusLine=true")).contains("No memory leaks found"));
            assertThat(Program.output(
                            Path.of(System.getProperty("java.home"), "bin", "jcmd"), tomcat.pid(), "Thread.print"))
                    .doesNotContain("\"etcd-client", "\"quoin-", "\"grpc-", "\"globalEventExecutor");
            assertThat(tomcat.log()).doesNotContain("memory leak", "SEVERE", "Illegal access");
        }
    }

    private ProcessBuilder catalina(String properties) throws IOException {
        Path home;
        try (Stream<Path> unpacked = Files.list(shop.path("target/tomcat"))) {
            home = unpacked.findFirst().orElseThrow();
        }
        Path base = directory.resolve("base");
        HostProject instance = new HostProject(base);
        instance.add(home.resolve("conf"), "conf");
        instance.add(home.resolve("webapps/manager"), "webapps/manager");
        Files.createDirectories(base.resolve("temp"));
        // No background processing: its thread waits for a stopping application with that one's class loader, and
        // Tomcat calls it a leak.
        Files.writeString(base.resolve("conf/server.xml"), """
                <Server port="-1">
                  <Listener className="org.apache.catalina.core.JreMemoryLeakPreventionListener"/>
                  <Service name="Catalina">
                    <Connector address="127.0.0.1" port="%d"/>
                    <Engine name="Catalina" defaultHost="localhost" backgroundProcessorDelay="-1">
                      <Realm className="org.apache.catalina.realm.MemoryRealm"/>
                      <Host name="localhost" appBase="webapps"/>
                    </Engine>
                  </Service>
                </Server>
                """.formatted(port));
        Files.writeString(
                base.resolve("conf/tomcat-users.xml"),
                "<tomcat-users><user username='admin' password='pear' roles='manager-script'/></tomcat-users>");
        ProcessBuilder command =
                new ProcessBuilder("sh", home.resolve("bin/catalina.sh").toString(), "run");
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        command.environment().put("CATALINA_BASE", base.toString());
        // The JDK's caches hold classes softly.
        command.environment()
                .put("CATALINA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1 -XX:SoftRefLRUPolicyMSPerMB=0 " + properties);
        return command;
    }

    private String manager(String command) throws IOException {
        return Http.send("GET", url("/manager/text/" + command), "", "Authorization", LOGIN)
                .body();
    }

    private String url(String path) {
        return "http://127.0.0.1:" + port + path;
    }
}
