package dev.quoin.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.TestJar;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        byte[] jar = TestJar.bundle(name).headerLines(header).bytes();
        return framework.getBundleContext().installBundle(name, new ByteArrayInputStream(jar));
    }
}
