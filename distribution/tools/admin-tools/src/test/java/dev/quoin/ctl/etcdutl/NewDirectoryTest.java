package dev.quoin.ctl.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.ctl.offline.OfflineMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class NewDirectoryTest {
    private static final int USER = 65_534;

    @Test
    void whatRootRestoresIntoADirectoryBelongsToItsOwner(@TempDir Path data) throws IOException {
        Files.setAttribute(data, "unix:uid", USER);
        try (NewDirectory directory = new NewDirectory(OfflineMember.at(data, null))) {
            directory.begin();
            directory.commit();
        }
        assertThat(Files.getAttribute(data.resolve("member/snap"), "unix:uid")).isEqualTo(USER);
    }
}
