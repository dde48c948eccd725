package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.ClientTls;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;

/** Applies the client's properties, and owns the client of a remote cluster. */
final class ClientSettings implements AutoCloseable {
    private final QuoinProperties properties;
    private final List<ClientCustomizer> customizers;
    private @Nullable ClientTls tls;
    private volatile @Nullable Client remote;

    ClientSettings(QuoinProperties properties, Supplier<SslBundles> bundles, List<ClientCustomizer> customizers) {
        this.properties = properties;
        this.customizers = customizers;
        Property.apply("ssl.bundle", properties.ssl().bundle(), name -> {
            BundleFiles.warnOfOptions(bundles.get(), name, "the client uses the JVM's protocols and ciphers");
            tls = ClientTls.of(ReloadedContext.of(bundles.get(), name));
        });
    }

    /** Creates the client of a copy that does not use a member of its own. */
    Client connect(Optional<Copy> copy) {
        QuoinProperties.Member member = properties.member();
        if (copy.map(Copy::isListed).orElse(member != null) && (member == null || member.enabled())) {
            throw Property.invalid(
                    "member.data-directory",
                    member == null ? null : member.dataDirectory(),
                    "an embedded member needs this property and the dependency dev.quoin:quoin-embedded; quoin.member.enabled=false turns it off");
        }
        boolean secure = properties.ssl().hasBundle() || (member != null && member.hasCertificate());
        List<String> endpoints = properties.endpoints().isEmpty()
                ? copy.map(client -> client.clientUrls(secure)).orElse(List.of("localhost:2379"))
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
        applyTo(builder);
        try {
            remote = builder.build();
            return remote;
        } catch (IllegalArgumentException e) {
            throw Property.invalid("endpoints", endpoints, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        Client open = remote;
        if (open != null) {
            open.close();
        }
    }

    /** Applies all but the endpoints. */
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
