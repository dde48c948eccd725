package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.osgi.application.CamelRoutes;
import dev.quoin.itests.osgi.application.Greeter;
import dev.quoin.itests.osgi.application.ProcessGreeter;
import dev.quoin.itests.osgi.application.WiringProbe;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Karaf that can run an application of its own, from the files in {@code hosts/}. */
final class KarafHost implements AutoCloseable {
    enum Application {
        CAMEL,
        CXF
    }

    private static final Path SOURCES = Path.of("hosts").toAbsolutePath();
    private static final Path FETCHED = Path.of("target/hosts").toAbsolutePath();

    final KarafContainer karaf;
    private final int port = Ports.free();
    private final int nativePort = Ports.free();

    KarafHost(Path home) throws IOException, InterruptedException {
        fetch();
        new Shell(home).run("cp -R '" + FETCHED + "/repository' system");
        karaf = KarafContainer.unpacked(home);
    }

    /** The repositories that Camel's and CXF's features refer to are not needed, and one has a version range. */
    private static void fetch() throws IOException, InterruptedException {
        new Shell(FETCHED).run("""
                cp '%1$s/pom.xml' '%1$s/features.xml' .
                if cksum pom.xml features.xml | cmp -s - fetched; then exit; fi
                export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
                mvn -q dependency:copy
                for name in camel cxf; do grep -v '<repository>' apache-$name-features.xml > $name.xml; done
                mvn -q org.apache.karaf.tooling:karaf-maven-plugin:features-add-to-repository
                cksum pom.xml features.xml > fetched""".formatted(SOURCES));
    }

    /** Installs the {@link WiringProbe} and adds the hosts' features, without installing any. */
    void prepare() throws IOException, InterruptedException {
        karaf.write(
                "org.ops4j.pax.web",
                Map.of(
                        "org.osgi.service.http.port",
                        Integer.toString(port),
                        "org.ops4j.pax.web.listening.addresses",
                        "127.0.0.1"));
        URI probe = bundle("host.probe", """
                Bundle-Activator: %s
                Import-Package: org.osgi.framework,org.osgi.framework.wiring""".formatted(WiringProbe.class.getName()), WiringProbe.class);
        String repositories = Stream.of(
                        FETCHED.resolve("camel.xml"),
                        FETCHED.resolve("cxf.xml"),
                        FETCHED.resolve("features.xml"),
                        consumerFeature())
                .map(file -> "; feature:repo-add " + file.toUri())
                .collect(Collectors.joining());
        karaf.shell("bundle:install -s " + probe + repositories);
    }

    /** The feature {@code host-consumer}: a bundle whose imports would accept Quoin's libraries, and an older gRPC. */
    private Path consumerFeature() throws IOException {
        URI grpc = bundle("host.grpc", "Export-Package: io.grpc;io.grpc.stub;io.grpc.netty;version=1.60");
        URI consumer = bundle("host.consumer", """
                Import-Package: io.grpc;io.grpc.stub;io.grpc.netty;version="[1.60,2)",
                 com.google.protobuf;version="[4.33,5)",com.google.gson,
                 com.google.common.collect;com.google.common.util.concurrent;version="[33,34)",
                 io.netty.handler.codec.http2;com.nimbusds.jose;org.h2.mvstore;jetbrains.exodus;picocli;resolution:=optional""");
        return Files.writeString(karaf.home().resolve("consumer.xml"), """
                <features name="consumer" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
                  <feature name="host-consumer" version="1">
                    <feature>host-libraries</feature>
                    <bundle dependency="true">%s</bundle>
                    <bundle>%s</bundle>
                  </feature>
                </features>""".formatted(grpc, consumer));
    }

    URI bundle(String name, String headers, Class<?>... classes) throws IOException {
        return TestJar.bundle(name)
                .headerLines(headers)
                .classes(classes)
                .write(karaf.home().resolve(name + ".jar"))
                .toUri();
    }

    /** Installs an application, and starts calling it. */
    HostTraffic start(Application application) throws IOException, InterruptedException {
        karaf.shell("feature:install host-%s; bundle:install -s %s"
                .formatted(
                        application.name().toLowerCase(Locale.ROOT),
                        application == Application.CAMEL ? camelRoutes(urls(application)) : cxfService()));
        return new HostTraffic(urls(application));
    }

    List<String> urls(Application application) {
        String host = "http://127.0.0.1:";
        return application == Application.CAMEL
                ? List.of(host + port + "/greeter", host + nativePort + "/greeter")
                : List.of(host + port + "/cxf/greeter");
    }

    /** Camel listens to all services. The dynamic import is the one that Karaf gives to a Blueprint file in {@code deploy/}. */
    private URI camelRoutes(List<String> urls) throws IOException {
        String headers = """
                Bundle-Activator: %s
                DynamicImport-Package: *
                Route-gson: netty-http:%s
                Route-jackson: netty-http:%s?nativeTransport=true""".formatted(CamelRoutes.class.getName(), urls.get(0), urls.get(1));
        return bundle("host.routes", headers, CamelRoutes.class);
    }

    private URI cxfService() throws IOException {
        Map<String, String> blueprint =
                Map.of("OSGI-INF/blueprint/service.xml", Files.readString(SOURCES.resolve("cxf.blueprint.xml")));
        return TestJar.bundle("host.service")
                .headerLines("DynamicImport-Package: *")
                .texts(blueprint)
                .classes(Greeter.class, ProcessGreeter.class)
                .write(karaf.home().resolve("host.service.jar"))
                .toUri();
    }

    /** Runs shell commands, if any are given, and then returns the lines of the {@link WiringProbe}. */
    List<String> wiringAfter(String... commands) throws IOException, InterruptedException {
        Path file = Files.createTempFile(karaf.home(), "wiring", ".txt");
        karaf.shell(Stream.concat(Stream.of(commands), Stream.of("probe:wiring " + file))
                .collect(Collectors.joining("; ")));
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).as("the wiring after %s", List.of(commands)).isNotEmpty();
        return lines;
    }

    @Override
    public void close() throws IOException {
        karaf.close();
    }
}
