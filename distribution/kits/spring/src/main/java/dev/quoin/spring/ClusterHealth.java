package dev.quoin.spring;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.CallOptions;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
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
    private static final long TIMEOUT_SECONDS = 3;

    private ClusterHealth() {}

    /** Makes the linearizable read of {@code etcdctl endpoint health}, and returns the error if it fails. */
    private static Map<String, String> problems(Client client) {
        try {
            client.call(
                            KVGrpc.getRangeMethod(),
                            RangeRequest.newBuilder()
                                    .setKey(Keys.of("health"))
                                    .setCountOnly(true)
                                    .build(),
                            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                    .join();
            return Map.of();
        } catch (CompletionException e) {
            Status status = Status.fromThrowable(e);
            return status.getCode() == Status.Code.PERMISSION_DENIED
                    ? Map.of()
                    : Map.of("error", status.getCode() + ": " + status.getDescription());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnMissingBean(name = "quoinHealthIndicator")
    @ConditionalOnExpression(ENABLED)
    static class Boot3 {
        @Bean
        HealthIndicator quoinHealthIndicator(Client client) {
            return () -> {
                Map<String, String> problems = problems(client);
                return Health.status(problems.isEmpty() ? "UP" : "DOWN")
                        .withDetails(problems)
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
        org.springframework.boot.health.contributor.HealthIndicator quoinHealthIndicator(Client client) {
            return () -> {
                Map<String, String> problems = problems(client);
                return org.springframework.boot.health.contributor.Health.status(problems.isEmpty() ? "UP" : "DOWN")
                        .withDetails(problems)
                        .build();
            };
        }
    }
}
