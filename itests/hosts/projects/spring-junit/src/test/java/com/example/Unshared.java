package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Its subclasses do not ask to share. Release 1.0.0 gave each an empty cluster, and 1.1.0 a context whose client works. */
@SpringBootTest(classes = Base.Beans.class)
@Quoin(features = {"storage-memory", "api-v3"})
abstract class Unshared {
    private static String url;

    @BeforeAll
    static void note(Member member) {
        url = member.clientUrl().toString();
    }

    @DynamicPropertySource
    static void endpoint(DynamicPropertyRegistry properties) {
        properties.add("etcd.endpoint", () -> url);
    }

    @Test
    void theContextsClientReachesAnEmptyCluster(@Autowired Client client) {
        assertThat(client.put("key", "v").join().getHeader().getRevision()).isEqualTo(2);
    }
}
