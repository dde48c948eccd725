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
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@Quoin(shared = true)
class RecipeTest {
    @DynamicPropertySource
    static void etcd(DynamicPropertyRegistry properties) {
        properties.add("quoin.endpoints", () -> Cluster.sharedBy(RecipeTest.class).member(0).clientUrl().toString());
    }

    @Test
    void theContextIsAClientOfTheTestsCluster(@Autowired ApplicationContext context, Member member) {
        assertThat(context.getBeanProvider(EmbeddedMember.class)).isEmpty();
        Client client = context.getBean(Client.class);
        assertThat(client.endpoints()).containsExactly(member.clientUrl().toString());
        assertThat(client.put("key", "v").join().hasHeader()).isTrue();
    }
}
