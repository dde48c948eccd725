package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The starter under Spring Boot 3.5. {@code EmbeddedInSpringTest} runs the example under both versions. */
class StarterTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(QuoinAutoConfiguration.class, SslAutoConfiguration.class));

    @TempDir
    Path directory;

    /** A bean that needs the cluster while it is destroyed. */
    record LastWrite(Client client, AtomicBoolean done) implements DisposableBean {
        @Override
        public void destroy() {
            done.set(client.put("last", "v").join().hasHeader());
        }
    }

    private static String health(ApplicationContext context) {
        return context.getBean(HealthIndicator.class).health().getStatus().getCode();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            endpoint=http://127.0.0.1:1                       | quoin.endpoint
            endpoints=ftp://127.0.0.1:1                       | quoin.endpoints
            password=ripe-plum                                | quoin.username
            request-timeout=soon                              | quoin.request-timeout
            failover-timeout=-1s                              | quoin.failover-timeout
            token-file=DIR/none                               | quoin.token-file
            ssl.bundle=none                                   | quoin.ssl.bundle
            members= member.data-directory=DIR                | set, but empty
            members[0]= member.data-directory=DIR             | set, but empty
            lock.ttl=10ms                                     | quoin.lock.ttl
            member.name=a                                     | quoin.member.data-directory
            member.data-directory=DIR endpoints=127.0.0.1:1   | quoin.endpoints
            member.data-directory=DIR member.heap=1MB         | quoin.member.heap
            member.data-directory=DIR member.peer-urls=2380   | quoin.member.peer-urls
            member.data-directory=DIR member.flags.no.such=1  | quoin.member.flags.no-such
            member.data-directory=DIR member.peer-ca-key-file=f member.flags.peer-auto-tls=true | quoin.member.peer-ca-key-file
            """)
    void aWrongPropertyFailsTheStartWithItsName(String properties, String name) {
        runner.withPropertyValues(quoin(properties))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(name)
                        .hasMessageNotContaining("ripe-plum"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            members=a                                                      | 'quoin.members with value'
            member.name=a                                                  | quoin.member.data-directory
            member.name=A                                                  | Make the names equal
            member.name=localhost                                          | Make the names equal
            member.name=copy${unset}                                       | its placeholder
            member.data-directory=DIR                                      | holds a member
            member.join=http://127.0.0.1:1                                 | quoin.member.join
            member.initial-cluster=a=http://127.0.0.1:2                    | quoin.member.initial-cluster
            member.flags.name=a                                            | quoin.member.flags.name
            member.name=a ssl.bundle=clients                               | quoin.member.ssl.bundle
            member.name=a member.data-directory=DIR member.flags.force-new-cluster=true | quoin.member.flags.force-new-cluster
            """)
    void whatContradictsTheListFailsEvenALazyStart(String properties, String words) throws IOException {
        Files.createDirectory(directory.resolve("member"));
        runner.withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withPropertyValues("HOSTNAME=b", "quoin.members=a=http://localhost:" + Ports.freeWithPortBelow())
                .withPropertyValues(quoin(properties))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(words));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member.name=b                                  | http://127.0.0.1
            member.name=127                                | http://127.0.0.1
            member.enabled=false                           | http://127.0.0.1
            member.name=b member.flags.cert-file=a.crt     | https://127.0.0.1
            member.name=b endpoints=http://localhost:PORT  | http://localhost
            """)
    void aCopyWithoutAMemberIsAClientOfTheListedOnes(String properties, String host) {
        int port = Ports.freeWithPortBelow() - 1;
        runner.withPropertyValues("HOSTNAME=a", "quoin.members[0]=a=http://127.0.0.1:" + (port + 1))
                .withPropertyValues(quoin("readiness.enabled=false member.data-directory=DIR "
                        + properties.replace("PORT", Integer.toString(port))))
                .run(context -> {
                    assertThat(context).doesNotHaveBean(EmbeddedMember.class);
                    assertThat(context.getBean(Client.class).endpoints()).containsExactly(host + ":" + port);
                });
        assertThat(directory).isEmptyDirectory();
    }

    private String[] quoin(String properties) {
        return Stream.of(properties.split(" ", -1))
                .map(pair -> "quoin." + pair.replace("DIR", directory.toString()))
                .toArray(String[]::new);
    }

    @Test
    void theClientNeedsNoneOfTheOptionalLibrariesAndNoRunningCluster() {
        runner.withClassLoader(new FilteredClassLoader(
                        "dev.quoin.embedded",
                        "org.springframework.integration",
                        "org.springframework.boot.actuate",
                        "org.springframework.boot.health"))
                .withPropertyValues("quoin.endpoints=127.0.0.1:" + Ports.free())
                .run(context -> assertThat(context)
                        .hasSingleBean(Client.class)
                        .doesNotHaveBean("quoinLockRegistry")
                        .doesNotHaveBean("quoinHealthIndicator"));
    }

    @Test
    @Tag("ci")
    void aClientWithABundleTakesAnHttpEndpointOnlyBesideTheSameWithHttps() throws IOException {
        ApplicationContextRunner secured =
                runner.withPropertyValues(bundle("clients")).withPropertyValues("quoin.ssl.bundle=clients");
        String plain = "quoin.endpoints=http://127.0.0.1:" + Ports.free();
        secured.withPropertyValues(plain + ",https://127.0.0.1:" + Ports.free())
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("must begin with https"));
        secured.withPropertyValues(plain + plain.replace("quoin.endpoints=http", ",https"))
                .run(context ->
                        assertThat(context.getBean(Client.class).endpoints()).hasSize(2));
    }

    @Test
    void thePropertiesHaveMetadata() {
        assertThat(Path.of("target/bundle/META-INF/spring-configuration-metadata.json"))
                .content()
                .contains("\"quoin.member.peer-ssl.bundle\"", "\"quoin.lock.ttl\"", "Client URLs of a remote cluster");
    }

    private String[] bundle(String name) throws IOException {
        LoopbackCertificate files = LoopbackCertificate.create(directory, name);
        return Stream.of(
                        "keystore.certificate=" + files.certificate().toUri(),
                        "keystore.private-key=" + files.key().toUri(),
                        "truststore.certificate=" + files.certificate().toUri())
                .map(pair -> "spring.ssl.bundle.pem." + name + "." + pair)
                .toArray(String[]::new);
    }

    @Test
    @Tag("ci")
    void anEmbeddedMemberServesWithSslBundlesAndOutlivesItsUsers() throws IOException {
        String url = "https://127.0.0.1:" + Ports.free();
        ApplicationContextRunner secured =
                runner.withPropertyValues(bundle("clients")).withPropertyValues(bundle("peers"));
        AtomicBoolean lastWrite = new AtomicBoolean();
        secured.withBean(AtomicBoolean.class, () -> lastWrite)
                .withUserConfiguration(LastWrite.class)
                .withPropertyValues(
                        "quoin.ssl.bundle=clients",
                        "quoin.member.ssl.bundle=clients",
                        "quoin.member.peer-ssl.bundle=peers",
                        "quoin.member.data-directory=" + directory.resolve("data"),
                        "quoin.member.features=storage-memory,api-v3",
                        "quoin.member.client-urls=" + url,
                        "quoin.member.peer-urls=https://127.0.0.1:" + Ports.free())
                .run(embedded -> {
                    embedded.getBean(EmbeddedMember.class).ready().join();
                    for (String name : new String[] {"identity.pem", "peer-identity.pem"}) {
                        assertThat(directory.resolve("data/fixtures").resolve(name))
                                .content()
                                .doesNotContain("PRIVATE KEY");
                    }
                    secured.withPropertyValues("quoin.endpoints=" + url, "quoin.ssl.bundle=peers")
                            .run(remote -> {
                                assertThat(health(remote)).isEqualTo("DOWN");
                                DefaultSslBundleRegistry bundles = remote.getBean(DefaultSslBundleRegistry.class);
                                bundles.updateBundle("peers", bundles.getBundle("clients"));
                                Await.until(
                                        "the renewed certificate",
                                        () -> health(remote).equals("UP"));
                                assertExclusive(
                                        embedded.getBean(LockRegistry.class), remote.getBean(LockRegistry.class));
                            });
                });
        assertThat(lastWrite).isTrue();
    }

    private static void assertExclusive(LockRegistry one, LockRegistry other) throws InterruptedException {
        one.executeLocked("a/b", () -> {
            assertThat(other.obtain("a/b").tryLock()).isFalse();
            assertThat(other.obtain("a").tryLock(1, TimeUnit.NANOSECONDS)).isTrue();
            other.obtain("a").unlock();
        });
        assertThat(other.obtain("a/b").tryLock(Await.LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }
}
