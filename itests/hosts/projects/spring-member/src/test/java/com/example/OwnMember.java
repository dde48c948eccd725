package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.embedded.EmbeddedMember;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

/** Each subclass has another context, and Spring keeps them all open. */
abstract class OwnMember {
    @Test
    void theContextHasAnEmptyMemberOfItsOwn(@Autowired Client client, @Autowired EmbeddedMember member) {
        assertThat(client.endpoints()).containsExactly(member.clientUrls().get(0).toString());
        assertThat(client.put("key", "v").join().getHeader().getRevision()).isEqualTo(2);
    }
}
