package dev.quoin.launcher.framework;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;

class ClassPathBundlesTest {
    @Test
    void ourDynamicImporterOfAnAddedBundleLeavesTheClassPath(@TempDir Path cache) throws Exception {
        Framework framework = new FrameworkFactory()
                .newFramework(
                        Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(), "felix.service.urlhandlers", "false"));
        framework.init();
        try {
            Bundle added = install(framework, "added", "Export-Package: health");
            Bundle importer = install(framework, "dev.quoin.shell", "DynamicImport-Package: health");
            List<Bundle> all = List.of(
                    added,
                    importer,
                    install(framework, "dev.quoin.other", "DynamicImport-Package: absent"),
                    install(framework, "io.netty.common", "DynamicImport-Package: *"));
            assertThat(ClassPathBundles.usersOf(List.of(added), all, framework.adapt(FrameworkWiring.class)))
                    .containsExactlyInAnyOrder(added, importer);
        } finally {
            framework.stop();
            framework.waitForStop(0);
        }
    }

    private static Bundle install(Framework framework, String name, String header) throws Exception {
        String manifest = "Manifest-Version: 1.0\nBundle-ManifestVersion: 2\nBundle-SymbolicName: %s\n%s\n"
                .formatted(name, header);
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, new Manifest(new ByteArrayInputStream(manifest.getBytes(UTF_8)))).close();
        return framework.getBundleContext().installBundle(name, new ByteArrayInputStream(jar.toByteArray()));
    }
}
