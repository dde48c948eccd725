package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.client.Client;
import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.ActiveProfiles;

@SpringBootTest
@ActiveProfiles("chosen")
class OrchardTest {
    @Configuration
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void aTestResourceChoosesTheDirectory(@Autowired Client client) {
        assertEquals(2, client.put("pear", "green").join().getHeader().getRevision());
        assertTrue(Files.isDirectory(Path.of("build/chosen/member")));
    }

    @Test
    @Quoin(features = {"storage-memory", "api-v3"})
    void theExtensionStartsAMember(Member member) {
        try (Client client = Client.builder().endpoints(member.clientUrl().toString()).build()) {
            assertEquals(2, client.put("pear", "green").join().getHeader().getRevision());
        }
    }
}
