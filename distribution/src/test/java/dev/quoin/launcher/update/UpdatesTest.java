package dev.quoin.launcher.update;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.TestJar;
import dev.quoin.launcher.flags.Refusal;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;

final class UpdatesTest {
    /** The name of an update of a jar whose content is "abc". */
    private static final String UPDATE =
            "v3-1.0.0.replaces-ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad.jar";

    @TempDir
    Path directory;

    private Path jar;
    private Path updates;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> installed = new ArrayList<>();

    /** Notes the content that a bundle is installed from, or "original". */
    private final BundleContext context = (BundleContext) Proxy.newProxyInstance(
            BundleContext.class.getClassLoader(), new Class<?>[] {BundleContext.class}, (proxy, method, arguments) -> {
                installed.add(
                        arguments.length == 1
                                ? "original"
                                : new String(((InputStream) arguments[1]).readAllBytes(), StandardCharsets.UTF_8));
                return null;
            });

    @BeforeEach
    void createFiles() throws IOException {
        jar = Files.writeString(directory.resolve("v3-1.0.0.jar"), "abc");
        updates = Files.createDirectory(directory.resolve("quoin.updates"));
    }

    @Test
    void anUpdateAppliesOnlyWhileTheJarThatItReplacedIsThere() throws Exception {
        Files.writeString(updates.resolve(UPDATE), "update");
        start();
        assertThat(warnings).isEmpty();

        Files.writeString(jar, "another build of the same version");
        start();
        assertThat(warnings).singleElement().asString().contains(UPDATE, "is set aside", "has changed");

        Files.writeString(jar, "abc");
        start();
        assertThat(installed).containsExactly("update", "original", "update");
    }

    @Test
    void anUpdateWithoutAHashIsSetAside() throws Exception {
        Files.writeString(updates.resolve("v3-0.1.0-SNAPSHOT.jar"), "update");
        Files.writeString(updates.resolve("v3-1.0.0.jar"), "update");
        Files.writeString(updates.resolve(UPDATE + ".new"), "never tried");
        start();
        assertThat(installed).containsExactly("original");
        assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("does not record the jar"));
    }

    @Test
    void theUpdateOfAnAddedBundleStaysInForce() throws Exception {
        Files.writeString(updates.resolve("com.example.audit.jar"), "update");
        Updates stored = new Updates(updates.toString(), warnings::add);
        stored.installAdded(context, directory.resolve("com.example.audit.jar"));
        stored.warnOfUnused();
        assertThat(installed).containsExactly("update");
        assertThat(warnings).isEmpty();
    }

    @Test
    void anUninstalledBundleStaysOutAfterAnUpgrade() throws Exception {
        Files.createFile(directory.resolve("v3-0.1.0-SNAPSHOT.jar.uninstalled"));
        Files.createFile(directory.resolve("plain.jar.uninstalled"));
        AddedBundles added = new AddedBundles(directory.toString(), warnings::add);
        assertThat(added.isUninstalled(Path.of("v3-1.0.0.jar"))).isTrue();
        assertThat(added.isUninstalled(Path.of("plain.jar"))).isTrue();
        assertThat(added.isUninstalled(Path.of("v3.gateway-1.0.0.jar"))).isFalse();
        assertThat(added.isUninstalled(Path.of("v2-1.0.0.jar"))).isFalse();
    }

    @Test
    void aBundleThatWasUninstalledAndInstalledAgainIsUpgraded() throws Exception {
        Files.createFile(directory.resolve("v3-0.1.0-SNAPSHOT.jar.uninstalled"));
        writeBundle(jar, "1.0.0");
        AddedBundles added = new AddedBundles(directory.toString(), warnings::add);
        writeBundle(directory.resolve("dev.quoin.v3.jar"), "1.0.1");
        assertThat(added.isUninstalled(jar)).isTrue();
        writeBundle(directory.resolve("dev.quoin.v3.jar"), "0.1.0.SNAPSHOT");
        assertThat(added.isUninstalled(jar)).isFalse();
        Files.createFile(directory.resolve("v3-1.0.0.jar.uninstalled"));
        assertThat(added.isUninstalled(jar)).isTrue();
    }

    private static void writeBundle(Path file, String version) throws IOException {
        TestJar.bundle("dev.quoin.v3;singleton:=true", version).write(file);
    }

    private void start() throws Refusal {
        Updates stored = new Updates(updates.toString(), warnings::add);
        stored.install(context, jar, "location");
        stored.warnOfUnused();
    }
}
