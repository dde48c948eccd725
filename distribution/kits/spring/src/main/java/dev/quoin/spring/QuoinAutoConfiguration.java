package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** Provides a {@link Client}, for an embedded member or a remote cluster, with probes, a health indicator and a lock registry. */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(QuoinProperties.class)
@Import({
    MemberConfiguration.class,
    AvailabilityConfiguration.class,
    LockConfiguration.class,
    ClusterHealth.Boot3.class,
    ClusterHealth.Boot4.class
})
public final class QuoinAutoConfiguration {
    QuoinAutoConfiguration() {}

    /** Both the member and the client depend on this bean, so the list is checked before either exists. */
    @Bean
    ClientSettings quoinClientSettings(
            QuoinProperties properties,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ClientCustomizer> customizers,
            Environment environment) {
        Copy.of(environment).ifPresent(copy -> copy.check(properties));
        return new ClientSettings(
                properties, bundles::getObject, customizers.orderedStream().toList());
    }

    @Bean
    @ConditionalOnMissingBean
    Client quoinClient(QuoinProperties properties, ClientSettings settings, Environment environment) {
        QuoinProperties.Member member = properties.member();
        Optional<Copy> copy = Copy.of(environment);
        if (copy.map(Copy::isListed).orElse(member != null) && (member == null || member.enabled())) {
            throw Property.invalid(
                    "member.data-directory",
                    member == null ? null : member.dataDirectory(),
                    "an embedded member needs this property and the dependency dev.quoin:quoin-embedded; quoin.member.enabled=false turns it off");
        }
        boolean tls = properties.ssl().hasBundle() || (member != null && member.hasCertificate());
        List<String> endpoints = properties.endpoints().isEmpty()
                ? copy.map(client -> client.clientUrls(tls)).orElse(List.of("localhost:2379"))
                : properties.endpoints();
        // While the members change to TLS, a client lists each of them with both schemes.
        if (properties.ssl().hasBundle()
                && endpoints.stream().anyMatch(url -> !endpoints.contains(url.replaceFirst("^http:", "https:")))) {
            throw Property.invalid(
                    "endpoints",
                    endpoints,
                    "with quoin.ssl.bundle the URLs must begin with https; while the members change to TLS, list each with both http and https");
        }
        ClientBuilder builder = Client.builder();
        Property.apply("endpoints", endpoints, urls -> builder.endpoints(urls));
        settings.applyTo(builder);
        try {
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw Property.invalid("endpoints", endpoints, String.valueOf(e.getMessage()));
        }
    }
}
