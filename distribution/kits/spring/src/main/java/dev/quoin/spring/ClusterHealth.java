package dev.quoin.spring;

import dev.quoin.client.Client;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The health indicator {@code quoin}. Spring Boot 4 has moved its interface to another package. */
final class ClusterHealth {
    private static final String ENABLED =
            "${management.health.quoin.enabled:${management.health.defaults.enabled:true}}";

    private static final String ERROR = "error";

    private ClusterHealth() {}

    private static Map<String, Object> details(Client client, ObjectProvider<LocalMembers> members) {
        List<Checks.Check> checks = new ArrayList<>();
        members.ifAvailable(local -> checks.addAll(local.checkReadiness()));
        checks.add(Checks.read(client));
        checks.add(Checks.alarms(client, "CORRUPT", "NOSPACE"));
        Map<String, Object> details = new LinkedHashMap<>();
        Checks.text(Checks.firstProblems(checks)).ifPresent(problem -> details.put(ERROR, problem));
        members.ifAvailable(local -> details.put("warnings", local.warnings()));
        details.remove("warnings", List.of());
        return details;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnMissingBean(name = "quoinHealthIndicator")
    @ConditionalOnExpression(ENABLED)
    static class Boot3 {
        @Bean
        HealthIndicator quoinHealthIndicator(Client client, ObjectProvider<LocalMembers> members) {
            return () -> {
                Map<String, Object> details = details(client, members);
                return Health.status(details.containsKey(ERROR) ? "DOWN" : "UP")
                        .withDetails(details)
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @ConditionalOnMissingBean(name = "quoinHealthIndicator")
    @ConditionalOnExpression(ENABLED)
    static class Boot4 {
        @Bean
        org.springframework.boot.health.contributor.HealthIndicator quoinHealthIndicator(
                Client client, ObjectProvider<LocalMembers> members) {
            return () -> {
                Map<String, Object> details = details(client, members);
                return org.springframework.boot.health.contributor.Health.status(
                                details.containsKey(ERROR) ? "DOWN" : "UP")
                        .withDetails(details)
                        .build();
            };
        }
    }
}
