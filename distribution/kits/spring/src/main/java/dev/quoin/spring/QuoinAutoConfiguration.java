package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Provides a {@link Client}, for an embedded member or a remote cluster, with a health indicator and a lock registry. */
@AutoConfiguration
@EnableConfigurationProperties(QuoinProperties.class)
@Import({MemberConfiguration.class, LockConfiguration.class, ClusterHealth.Boot3.class, ClusterHealth.Boot4.class})
public final class QuoinAutoConfiguration {
    QuoinAutoConfiguration() {}

    @Bean
    ClientSettings quoinClientSettings(
            QuoinProperties properties,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<ClientCustomizer> customizers) {
        return new ClientSettings(
                properties, bundles::getObject, customizers.orderedStream().toList());
    }

    @Bean
    @ConditionalOnMissingBean
    Client quoinClient(QuoinProperties properties, ClientSettings settings) {
        QuoinProperties.Member member = properties.member();
        if (member != null && member.enabled()) {
            throw Property.invalid(
                    "member.data-directory",
                    member.dataDirectory(),
                    "an embedded member needs this property and the dependency dev.quoin:quoin-embedded; quoin.member.enabled=false turns it off");
        }
        List<String> endpoints = properties.endpoints().isEmpty() ? List.of("localhost:2379") : properties.endpoints();
        if (!Objects.requireNonNullElse(properties.ssl().bundle(), "").isEmpty()
                && endpoints.stream().anyMatch(url -> url.startsWith("http:"))) {
            throw Property.invalid("endpoints", endpoints, "with quoin.ssl.bundle the URLs must begin with https");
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
