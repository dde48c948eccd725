package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

@SpringBootTest
@ActiveProfiles("chosen")
class ProfileTest extends OwnMember {
    @Test
    void aFileAmongTheTestsResourcesChoosesTheDirectory() {
        assertThat(Path.of("target/chosen/member")).isDirectory();
    }
}
