package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project with the parent {@code dev.quoin:custom-distribution}, built twice without {@code mvn clean}. */
@Tag("long")
final class DistributionParentTest {
    @Test
    void theSecondBuildFollowsTheChangedProject(@TempDir Path temporary) throws IOException {
        HostProject project = HostProject.copy(Path.of("../../distribution/examples/custom-distribution"), temporary);
        Path tarball = project.path("distribution/target/my-etcd-1.0.0.tar.gz");

        String log = project.maven("-X", "-Dquoin.tools=none", "package");
        assertThat(log.lines().filter(line -> line.contains("DistributionCommand.main(--")))
                .as("release 2.0.0 must know all options")
                .singleElement()
                .asString()
                .contains("--tools=none")
                .doesNotContain("--include");
        assertThat(Program.output("tar", "tzf", tarball))
                .contains("system/own/greeting/", "lib/native/")
                .doesNotContain("xodus");
        Program.output("tar", "xzf", tarball, "-C", temporary);
        try (Server member = Server.of(Server.Kind.QUOIN, temporary.resolve("data"))
                .program(temporary.resolve("my-etcd-1.0.0/bin/etcd"))
                .start()) {
            member.awaitAnswer("/greeting", "Hello from my etcd");
            assertThat(member.print("put", "k", "v")).contains("OK");
        }

        Path pom = project.path("distribution/pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceFirst("(?s)<dependencies>.*</dependencies>", ""));
        project.maven("-pl", "distribution", "-Dquoin.tools=none", "-Dquoin.native-crypto=false", "package");
        assertThat(Program.output("tar", "tzf", tarball)).doesNotContain("system/own/", "lib/native/");
    }
}
