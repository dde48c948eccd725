package dev.quoin.spring;

import dev.quoin.client.Client;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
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
    Client quoinClient(ClientSettings settings, Environment environment) {
        return settings.connect(Copy.of(environment));
    }

    @Bean
    static BeanFactoryPostProcessor quoinTlsPropertyCheck() {
        return beans -> UnusedProperties.refuseUnknownTls(beans.getBean(ConfigurableEnvironment.class));
    }

    @Bean
    @Lazy(false)
    UnusedProperties quoinUnusedProperties(ConfigurableEnvironment environment, ListableBeanFactory beans) {
        return new UnusedProperties(environment, beans);
    }
}
