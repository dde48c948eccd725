package dev.quoin.shell.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.admin.Bundle;
import dev.quoin.rpc.admin.ListBundlesResponse;
import dev.quoin.rpc.admin.StatusResponse;
import org.junit.jupiter.api.Test;

final class MessageJsonTest {
    @Test
    void messagesBecomeJsonWithEveryField() {
        assertThat(MessageJson.of(Bundle.newBuilder().setName("a\"b").build()))
                .isEqualTo("{\"name\":\"a\\\"b\",\"version\":\"\",\"state\":\"\",\"reason\":\"\",\"updated\":false}");
        assertThat(MessageJson.of(ListBundlesResponse.newBuilder()
                        .addBundles(Bundle.newBuilder().setName("a"))
                        .build()))
                .startsWith("{\"bundles\":[{\"name\":\"a\"");
        assertThat(MessageJson.of(StatusResponse.getDefaultInstance()))
                .contains("\"term\":0")
                .doesNotContain("operation");
    }
}
