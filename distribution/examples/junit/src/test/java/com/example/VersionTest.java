package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.junit.Member;
import dev.quoin.junit.Quoin;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

@Quoin(features = {"api-v3", "storage-memory"})
class VersionTest {
    @Test
    void theMemberAnswers(Member member) throws IOException {
        try (InputStream in = member.clientUrl().resolve("/version").toURL().openStream()) {
            assertTrue(new String(in.readAllBytes(), UTF_8).contains("etcdserver"));
        }
    }
}
