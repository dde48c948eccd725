package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.quoin.embedded.EmbeddedMember;
import dev.quoin.embedded.MemberBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(600)
class EmbeddedTest {
    @Test
    void keepsItsDataAndLeavesNoFileOpen(@TempDir Path directory, @TempDir Path temporary) throws Exception {
        Loopback urls = Loopback.free();
        Path data = directory.resolve("data");
        MemberBuilder builder = EmbeddedMember.builder()
                .name("one")
                .clientUrls(urls.clientUrl())
                .peerUrls(urls.peerUrl())
                .temporaryDirectory(temporary);
        try (EmbeddedMember member = builder.dataDirectory(data).start()) {
            member.ready().get();
            member.client().put("key", "value").get();
        }

        // Windows refuses this while a file in the directory is open.
        Path moved = Files.move(data, directory.resolve("moved"));
        try (EmbeddedMember member = builder.dataDirectory(moved).start()) {
            member.ready().get();
            assertTrue(member.client().get("key").get().isPresent());
        }
        assertEquals(List.of(), List.of(temporary.toFile().list()));
    }
}
