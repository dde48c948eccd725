package dev.quoin.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A property that has no effect is named in the log. */
@ExtendWith(OutputCaptureExtension.class)
final class UnusedPropertiesTest {
    private final String endpoint = "127.0.0.1:" + Ports.free();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(QuoinAutoConfiguration.class, SslAutoConfiguration.class))
            // The build has variables and system properties of its own with this prefix.
            .withInitializer(
                    context -> context.getEnvironment().getPropertySources().remove("systemProperties"))
            .withInitializer(variables(Map.of()))
            .withPropertyValues("quoin.endpoints=" + endpoint);

    @TempDir
    Path directory;

    private static ApplicationContextInitializer<ConfigurableApplicationContext> variables(Map<String, Object> values) {
        return context -> context.getEnvironment()
                .getPropertySources()
                .replace("systemEnvironment", new SystemEnvironmentPropertySource("systemEnvironment", values));
    }

    private static void start(ApplicationContextRunner application) {
        application.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aMistypedVariableIsNamedButNeitherAKnownOneNorOneOfKubernetes(CapturedOutput log) {
        Map<String, Object> variables = Map.of(
                "QUOIN_PASWORD", "ripe-plum",
                "QUOIN_REQUEST_TIMEOUT", "5",
                "QUOIN_FAILOVERTIMEOUT", "5",
                "QUOIN_MEMBER_ENABLED", "false",
                "QUOIN_MEMBER_FLAGS_MAX_TXN_OPS", "5",
                "QUOIN_MEMBER_FEATURES_0", "quoin",
                "QUOIN_SERVICE_HOST", "10.0.0.1",
                "QUOIN_CLIENT_PORT_2379_TCP_ADDR", "10.0.0.1");
        start(runner.withInitializer(variables(variables)));
        assertThat(log)
                .containsOnlyOnce("starter ignores")
                .contains("ignores quoin.pasword: it has no such property")
                .doesNotContain("ripe-plum");
    }

    @Test
    void aMistypedTlsVariableEndsTheStart() {
        for (String name : List.of("QUOIN_SSL_BUNDEL", "QUOIN_MEMBER_TLS_BUNDLE", "QUOIN_MEMBER_CLIENT_CERT_AUTH")) {
            runner.withInitializer(variables(Map.of(name, "a")))
                    .run(context -> assertThat(context).getFailure().hasMessageContaining("has no property quoin."));
        }
        Map<String, Object> sound = Map.of(
                "QUOIN_SSL_SERVICE_HOST", "a",
                "QUOIN_MEMBER_ENABLED", "false",
                "QUOIN_MEMBER_FLAGS_AUTO_TLS", "true");
        start(runner.withInitializer(variables(sound)));
    }

    @Test
    void whatNoBeanOfTheStarterUsesIsNamed(CapturedOutput log) {
        start(runner.withClassLoader(new FilteredClassLoader("org.springframework.integration"))
                .withBean(
                        Client.class, () -> Client.builder().endpoints(endpoint).build())
                .withPropertyValues(
                        "quoin.namespace=a/",
                        "quoin.lock.ttl=5",
                        "quoin.member.name=a",
                        "quoin.readiness.enabled=true"));
        assertThat(log)
                .contains(
                        "ignores quoin.endpoints, quoin.namespace: the application has its own Client",
                        "ignores quoin.lock.ttl",
                        "ignores quoin.member.name",
                        "ignores quoin.readiness.enabled");
    }

    @Test
    @Tag("ci")
    void theOptionsOfAnSslBundleAreNamed(CapturedOutput log) throws IOException {
        start(runner.withPropertyValues(
                "spring.ssl.bundle.pem.a.truststore.certificate="
                        + LoopbackCertificate.create(directory, "a")
                                .certificate()
                                .toUri(),
                "spring.ssl.bundle.pem.a.options.enabled-protocols=TLSv1.3",
                "quoin.ssl.bundle=a"));
        assertThat(log).contains("ignores the options of the SSL bundle a");
    }

    @Test
    @Tag("long")
    void aListedCopySaysThatItUsesItsMemberAndASecondContextIsToldOfTheFirst(CapturedOutput log) {
        ApplicationContextRunner listed = runner.withPropertyValues(
                "quoin.members=a=http://127.0.0.1:" + Ports.freeWithPortBelow(),
                "quoin.member.name=a",
                "quoin.member.data-directory=" + directory.resolve("data"));
        listed.run(first -> listed.run(
                second -> assertThat(second).getFailure().hasMessageContaining("Another application context")));
        assertThat(log).contains("not quoin.endpoints").doesNotContain("starter ignores");
    }

    @Test
    @Tag("ci")
    void whatAnApplicationsOwnMemberDoesNotGetIsNamed(CapturedOutput log) {
        start(runner.withPropertyValues("quoin.member.heap=100MB")
                .withBean(
                        EmbeddedMember.class,
                        () -> EmbeddedMember.builder()
                                .dataDirectory(directory.resolve("data"))
                                .features("storage-memory", "api-v3")
                                .clientUrls("http://" + endpoint)
                                .peerUrls("http://127.0.0.1:" + Ports.free())
                                .start()));
        assertThat(log)
                .contains("ignores quoin.endpoints, quoin.member.heap: the application has its own EmbeddedMember");
    }
}
