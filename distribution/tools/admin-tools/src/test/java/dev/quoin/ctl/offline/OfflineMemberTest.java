package dev.quoin.ctl.offline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OfflineMemberTest {
    @Test
    void findsTheEnginesOnTheClassPath() {
        assertThat(OfflineMember.engines(getClass().getClassLoader()))
                .extracting(BackendFactory::name)
                .containsExactlyInAnyOrder("xodus", "mvstore", "memory");
    }

    @Test
    void findsAThirdPartysEngineBesideOneThatCannotBeLoaded(@TempDir Path jar) throws IOException {
        Path services = Files.createDirectories(jar.resolve("META-INF/services"));
        Files.write(services.resolve(BackendFactory.class.getName()), List.of("no.such.Engine", Other.class.getName()));
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
            assertThat(OfflineMember.engines(loader))
                    .extracting(BackendFactory::name)
                    .contains("xodus", "other");
        }
    }

    public static final class Other implements BackendFactory {
        @Override
        public String name() {
            return "other";
        }

        @Override
        public boolean durable() {
            return true;
        }

        @Override
        public Backend open(Path directory) throws BackendException {
            throw new BackendException("not opened in this test");
        }
    }
}
