package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.junit.Cluster;
import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.DynamicPropertyRegistrar;

/** A registrar adds its properties after Spring has evaluated the conditions. */
@SpringBootTest
@Quoin(shared = true)
class RegistrarTest {
    @TestConfiguration
    static class Endpoints {
        @Bean
        DynamicPropertyRegistrar etcd() {
            return properties -> properties.add(
                    "quoin.endpoints", () -> Cluster.sharedBy(RegistrarTest.class).member(0).clientUrl().toString());
        }
    }

    @Test
    void theContextIsAClientOfTheTestsCluster(@Autowired ApplicationContext context, Member member) {
        assertThat(context.getBeanProvider(EmbeddedMember.class)).isEmpty();
        assertThat(context.getBean(Client.class).endpoints()).containsExactly(member.clientUrl().toString());
    }
}
