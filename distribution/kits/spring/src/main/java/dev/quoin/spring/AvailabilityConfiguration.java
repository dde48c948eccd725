package dev.quoin.spring;

import dev.quoin.client.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Liveness and readiness of an application that is its own cluster. A remote cluster changes neither, as is usual in Spring Boot.
 * The member and the client are looked up late, since their beans may depend on {@link ApplicationAvailability}.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(AvailabilityConfiguration.OwnCluster.class)
class AvailabilityConfiguration {
    static final class OwnCluster extends AnyNestedCondition {
        OwnCluster() {
            super(ConfigurationPhase.REGISTER_BEAN);
        }

        @ConditionalOnBean(LocalMembers.class)
        interface WithMember {}

        @Conditional(Conditions.HasList.class)
        interface WithList {}
    }

    @Bean
    AvailabilityMonitor quoinAvailabilityMonitor(
            ApplicationEventPublisher publisher,
            QuoinProperties properties,
            ObjectProvider<ClientSettings> settings,
            ObjectProvider<LocalMembers> members,
            ObjectProvider<Client> clients) {
        if (!properties.readiness().enabled()) {
            return new AvailabilityMonitor(publisher, Optional::empty);
        }
        if (properties.members().isEmpty()) {
            // The application may run a member only for others, and have no credentials of its own.
            Contacts contacts = new Contacts(properties.member(), settings::getObject);
            LeaderWait wait = new LeaderWait(
                    codes -> contacts.of(codes, members.getObject().clientUrls()), System::nanoTime);
            return new AvailabilityMonitor(publisher, () -> {
                LocalMembers local = members.getIfAvailable();
                if (local == null) {
                    return Optional.empty();
                }
                Map<String, String> problems = Checks.firstProblems(local.checkReadiness());
                return local.hasStopped() ? Checks.text(problems) : wait.next(problems);
            });
        }
        return new AvailabilityMonitor(publisher, () -> {
            List<Checks.Check> checks = new ArrayList<>();
            members.ifAvailable(local -> checks.addAll(local.checkReadiness()));
            // NOSPACE leaves all copies ready: they serve reads, and the deletions that end it.
            clients.ifUnique(client -> checks.addAll(List.of(Checks.read(client), Checks.alarms(client, "CORRUPT"))));
            return Checks.text(Checks.firstProblems(checks));
        });
    }

    /** It also creates a lazy client, whose wrong properties must fail the start and not only the checks. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton quoinLiveness(
            AvailabilityMonitor monitor, ObjectProvider<LocalMembers> members, ObjectProvider<Client> clients) {
        return () -> {
            LocalMembers local = members.getIfAvailable();
            if (local != null) {
                local.onFailure(monitor::memberFailed);
            } else {
                var unused = clients.getIfUnique();
            }
        };
    }

    /** Replaces Spring Boot's bean, with which a probe could pass between Boot's event and the monitor's. */
    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(AvailabilityMonitor monitor) {
        return new ApplicationAvailabilityBean() {
            @Override
            public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
                    Class<S> type) {
                return monitor.current(type);
            }
        };
    }
}
