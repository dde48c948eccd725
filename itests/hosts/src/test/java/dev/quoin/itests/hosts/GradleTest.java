package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quoin's artifacts in a Gradle build, with its tests and in its fat jar. It needs {@code gradle} on the {@code PATH}. */
@Tag("long")
final class GradleTest {
    @TempDir
    Path directory;

    @Test
    void testsAndPacksAnApplicationWhoseMemberNamesAnOldProtobufBeforeItStarts() throws IOException {
        HostProject orchard = HostProject.copy("gradle", directory);
        assertThat(orchard.gradle("jar", "onlyJars", "test"))
                .containsPattern("aTestResourceChoosesTheDirectory.* PASSED")
                .containsPattern("theExtensionStartsAMember.* PASSED");
        assertThat(orchard.path("own")).doesNotExist();

        String clients = "http://127.0.0.1:" + Ports.free();
        String peers = "http://127.0.0.1:" + Ports.free();
        String jar = "build/libs/orchard.jar";
        String old = Path.of("target/unsupported/protobuf-java.jar").toAbsolutePath() + File.pathSeparator + jar;
        Output refused = Program.run(
                orchard.java("-cp", old, "example.Orchard", clients, peers).redirectErrorStream(true), "");
        assertThat(refused.text()).contains("needs com.google.protobuf:protobuf-java");
        assertThat(orchard.path("data")).doesNotExist();

        assertThat(Program.output(orchard.java("-jar", jar, clients, peers))).contains("revision 2");
    }
}
