package dev.quoin.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

@Quoin(
        members = 2,
        rootPassword = "s3cret",
        v2 = true,
        features = {"storage-memory", "cluster", "api-v3"})
class AuthAndV2Test {
    @Test
    void everyMemberAcceptsRootAndRefusesOthers(Cluster cluster) throws Exception {
        for (Member member : cluster.members()) {
            try (KeyClient anonymous = KeyClient.of(member);
                    KeyClient root = new KeyClient(Client.builder()
                            .endpoints(member.clientUrl())
                            .user(ByteSequence.from("root", UTF_8))
                            .password(ByteSequence.from("s3cret", UTF_8)))) {
                assertThatThrownBy(() -> anonymous.ownKeys("m")).hasMessageContaining("user name is empty");
                root.put(member.name());
                assertThat(root.keys(member.name())).containsExactly(member.name());
            }
        }
    }

    @Test
    void theV2ApiIsServed(Member member) throws Exception {
        try (InputStream in = member.clientUrl().resolve("/v2/keys/").toURL().openStream()) {
            assertThat(new String(in.readAllBytes(), UTF_8)).contains("\"action\":\"get\"");
        }
    }
}
