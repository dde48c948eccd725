package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.junit.Cluster;
import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Spring creates one context, and so one client, for both subclasses. */
@SpringBootTest(classes = Base.Beans.class)
@Quoin(features = {"storage-memory", "api-v3"})
abstract class Base {
    private static final Set<Client> CLIENTS = new HashSet<>();

    @Configuration
    static class Beans {
        @Bean
        Client client(@Value("${etcd.endpoint}") String endpoint) {
            return Client.builder()
                    .endpoints(endpoint)
                    .failoverTimeout(Duration.ofSeconds(30))
                    .build();
        }
    }

    @DynamicPropertySource
    static void endpoint(DynamicPropertyRegistry properties) {
        properties.add(
                "etcd.endpoint",
                () -> Cluster.sharedBy(Base.class).member(0).clientUrl().toString());
    }

    @Test
    void theContextsClientReachesTheTestsCluster(@Autowired Client client, Member member) {
        assertThat(client.endpoints()).containsExactly(member.clientUrl().toString());
        CLIENTS.add(client);
        assertThat(CLIENTS).hasSize(1);
        client.put(getClass().getName(), "v").join();
        assertThat(client.get(getClass().getName()).join()).isPresent();
    }
}
