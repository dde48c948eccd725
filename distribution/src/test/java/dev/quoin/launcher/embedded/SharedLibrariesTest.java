package dev.quoin.launcher.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.itests.support.TestJar;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.launcher.process.ServerFramework;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Constants;

class SharedLibrariesTest {
    private static final BundleEntry SHARED = new BundleEntry("mvn:org.example/shared/1.2", 10);
    private static final BundleEntry OTHER = new BundleEntry("mvn:org.example/other/1.2", 10);

    @TempDir
    Path home;

    @Test
    void whatIsOnTheClassPathIsExportedAndNotInstalled() throws Exception {
        URL shared = bundle(SHARED, "org.example.shared;version=\"1.2\"");
        bundle(OTHER, "org.example.other");
        URL elsewhere = Files.createFile(home.resolve("launcher.jar")).toUri().toURL();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {elsewhere, shared})) {
            SharedLibraries libraries = SharedLibraries.of(loader, home);

            assertThat(libraries.without(List.of(SHARED, OTHER), home)).containsExactly(OTHER);
            assertThat(libraries.properties())
                    .containsEntry(
                            Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
                            "org.example.shared;version=\"1.2\"," + ServerFramework.SYSTEM_PACKAGES);
        }
    }

    @Test
    void aProcessOfItsOwnInstallsAll() throws Exception {
        SharedLibraries libraries = SharedLibraries.of(ClassLoader.getSystemClassLoader(), home);

        assertThat(libraries.without(List.of(SHARED, OTHER), home)).containsExactly(SHARED, OTHER);
    }

    private URL bundle(BundleEntry entry, String exported) throws IOException, Refusal {
        Path jar = FeatureList.jar(home, entry.url());
        Files.createDirectories(jar.getParent());
        TestJar.plain().header(Constants.EXPORT_PACKAGE, exported).write(jar);
        return jar.toUri().toURL();
    }
}
