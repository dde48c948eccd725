package dev.quoin.spring;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Logs the properties {@code quoin.*} that are set and have no effect. They do not fail the start, because an application may read them
 * itself, and all copies share them.
 */
final class UnusedProperties implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(UnusedProperties.class);

    /** These patterns match {@link PropertyNames#plain} names. */
    private static final String CLIENT = "username|password|tokenfile|namespace|(request|failover)timeout|sslbundle";

    /** Kubernetes defines such variables for each Service whose name begins with {@code quoin}. */
    private static final String SERVICE_LINKS = ".*(service(host|port.*)|port(\\d+(tcp|udp).*)?)";

    private final ConfigurableEnvironment environment;
    private final ListableBeanFactory beans;

    UnusedProperties(ConfigurableEnvironment environment, ListableBeanFactory beans) {
        this.environment = environment;
        this.beans = beans;
    }

    /** A mistyped TLS property would leave a port or a connection in clear text, so it ends the start before either opens. */
    static void refuseUnknownTls(ConfigurableEnvironment environment) {
        List<String> names = names(
                environment,
                name -> name.matches("ssl.*|member(?!flags).*(ssl|tls|cert).*")
                        && !name.matches("(member(peer)?)?sslbundle|" + SERVICE_LINKS));
        if (!names.isEmpty()) {
            throw new IllegalStateException(
                    "Quoin's starter has no property " + String.join(", ", names)
                            + "; use quoin.ssl.bundle, quoin.member.ssl.bundle, quoin.member.peer-ssl.bundle or quoin.member.flags.*");
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<String> known = knownNames();
        warn(name -> !known.contains(name) && !name.matches(SERVICE_LINKS), "it has no such property");
        QuoinProperties properties = beans.getBean(QuoinProperties.class);
        boolean anyMember = beans.getBeanProvider(LocalMembers.class).getIfAvailable() != null;
        boolean startersMember = anyMember && beans.containsBeanDefinition("quoinMember");
        boolean listed = !properties.members().isEmpty();
        if (anyMember && !startersMember) {
            warn(
                    name -> name.matches("member(?!s$|enabled$).+|endpoints|" + CLIENT),
                    "the application has its own EmbeddedMember bean; configure that in its builder");
        } else if (!beans.containsBeanDefinition("quoinClient")) {
            warn(
                    name -> name.matches(startersMember ? "endpoints" : "endpoints|" + CLIENT),
                    "the application has its own Client bean; configure that in its builder");
        } else if (startersMember && !properties.endpoints().isEmpty() && !Copy.isLeftOut(environment)) {
            LOG.info(
                    "this copy's client uses its own member, and not quoin.endpoints; quoin.member.enabled=false changes that");
        }
        if (!anyMember
                && !listed
                && properties.member() != null
                && properties.member().enabled()) {
            warn(
                    name -> name.startsWith("member"),
                    "a member needs quoin.member.data-directory and the dependency dev.quoin:quoin-embedded");
        }
        if (!beans.containsBeanDefinition("quoinLockRegistry")) {
            warn(
                    name -> name.startsWith("lock"),
                    "the application lacks spring-integration-core, or has its own LockRegistry bean");
        }
        if (!anyMember && !listed && properties.readiness().enabled() && !TestSettings.isActive(environment)) {
            warn(name -> name.startsWith("readiness"), "readiness follows only an embedded member or quoin.members");
        }
    }

    /** Spring Boot refuses an unknown name only outside the environment variables and the system properties. */
    private Set<String> knownNames() {
        Set<String> known = new HashSet<>();
        var unused = Binder.get(environment).bind("quoin", Bindable.of(QuoinProperties.class), new BindHandler() {
            @Override
            public <T> Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                known.add(PropertyNames.plain(name));
                return target;
            }
        });
        return known;
    }

    private static List<String> names(ConfigurableEnvironment environment, Predicate<String> unused) {
        return environment.getPropertySources().stream()
                .flatMap(PropertyNames::of)
                .filter(name -> unused.test(PropertyNames.plain(name)))
                .map(ConfigurationPropertyName::toString)
                .distinct()
                .sorted()
                .toList();
    }

    private void warn(Predicate<String> unused, String reason) {
        List<String> names = names(environment, unused);
        if (!names.isEmpty()) {
            LOG.warn("Quoin's starter ignores {}: {}", String.join(", ", names), reason);
        }
    }
}
