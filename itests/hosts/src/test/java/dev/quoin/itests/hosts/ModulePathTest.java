package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application with a module descriptor embeds a member, with all jars on the module path. */
@Tag("long")
final class ModulePathTest {
    @Test
    void theMemberStartsAndKeepsToItsOwnLibraries(@TempDir Path directory) throws IOException {
        HostProject host = HostProject.copy("module-path", directory);
        host.maven("compile");
        int revision = 1;
        for (String modules : List.of("shop", "ALL-MODULE-PATH")) {
            assertThat(Program.output(host.java(
                            "-p",
                            "target/classes" + File.pathSeparator + "target/dependency",
                            "--add-modules",
                            modules,
                            "-m",
                            "shop/shop.Main",
                            "http://127.0.0.1:" + Ports.free(),
                            "http://127.0.0.1:" + Ports.free())))
                    .contains("revision " + ++revision)
                    .doesNotContain("Exception", "Error");
        }
    }
}
