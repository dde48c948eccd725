package dev.quoin.spring;

import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Applies the client's properties, except for its endpoints. */
final class ClientSettings {
    private final QuoinProperties properties;
    private final List<ClientCustomizer> customizers;
    private @Nullable ClientTls tls;

    ClientSettings(QuoinProperties properties, Supplier<SslBundles> bundles, List<ClientCustomizer> customizers) {
        this.properties = properties;
        this.customizers = customizers;
        Property.apply(
                "ssl.bundle",
                properties.ssl().bundle(),
                name -> tls = ClientTls.of(ReloadedContext.of(bundles.get(), name)));
    }

    void applyTo(ClientBuilder builder) {
        if (tls != null) {
            builder.tls(tls);
        }
        Property.credentials("", properties.username(), properties.password()).accept(builder);
        Property.apply("token-file", properties.tokenFile(), file -> {
            if (!file.canRead()
                    || !Objects.requireNonNullElse(properties.username(), "").isEmpty()) {
                throw new IllegalArgumentException(
                        "it must be a readable file, and cannot be combined with quoin.username");
            }
            builder.tokenFile(file.toPath());
        });
        Property.apply("namespace", properties.namespace(), builder::namespace);
        Property.apply("request-timeout", properties.requestTimeout(), builder::requestTimeout);
        Property.apply("failover-timeout", properties.failoverTimeout(), builder::failoverTimeout);
        customizers.forEach(customizer -> customizer.customize(builder));
    }
}
