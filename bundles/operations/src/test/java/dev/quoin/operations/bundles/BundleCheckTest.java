package dev.quoin.operations.bundles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.resolve.BundleCheck;
import dev.quoin.itests.support.TestJar;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.wiring.FrameworkWiring;

/** The check is in {@code common}, and is tested here because this module's tests have a framework. */
final class BundleCheckTest {
    @TempDir
    Path cache;

    private Framework framework;

    @BeforeEach
    void start() throws BundleException {
        framework = ServiceLoader.load(FrameworkFactory.class)
                .findFirst()
                .orElseThrow()
                .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.start();
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(10_000);
    }

    @Test
    void namesEveryMissingPackageButNoOptionalOne() throws Exception {
        Bundle user = install("user", "Import-Package", "a;version=\"[1,2)\",b,c;resolution:=optional");
        assertThat(check(user).describe("; "))
                .isEqualTo("user cannot be resolved: missing package a [1.0.0,2.0.0), package b");

        install("library", "Export-Package", "a;version=1.1,b");
        assertThat(check(user).passed()).isTrue();
    }

    @Test
    void recognizesABundleOfAnotherReleaseByTheVersionOfQuoinsPackages() throws Exception {
        install("dev.quoin.api", "Export-Package", "dev.quoin.api.deploy;version=2.0");
        Bundle earlier = install("dev.quoin.deploy", "Import-Package", "dev.quoin.api.deploy;version=\"[1.1,2)\"");
        assertThat(check(earlier).describe("; ")).endsWith("(it was built for another release of Quoin)");
    }

    @Test
    void doesNotBlameTheReleaseForAFeatureThatIsLeftOut() throws Exception {
        Bundle user = install("user", "Import-Package", "dev.quoin.client");
        assertThat(check(user).describe("; ")).isEqualTo("user cannot be resolved: missing package dev.quoin.client");
    }

    private Bundle install(String name, String header, String value) throws BundleException, IOException {
        byte[] jar = TestJar.bundle(name, "1.0.0").header(header, value).bytes();
        return framework.getBundleContext().installBundle(name, new ByteArrayInputStream(jar));
    }

    private BundleCheck check(Bundle bundle) {
        return BundleCheck.resolve(List.of(bundle), framework.adapt(FrameworkWiring.class));
    }
}
