package dev.quoin.launcher.framework;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.process.ServerFramework;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LogSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

final class HeapConfigurationsIT {
    private static final Path HOME = Path.of(System.getProperty("quoin.home"));
    private static final String ADMIN = "org.osgi.service.cm.ConfigurationAdmin";

    @Test
    void configurationsAreInNoFileAndOutlastARestartOfConfigAdmin(@TempDir Path directory) throws Exception {
        try (CacheDirectory cache = CacheDirectory.create(directory)) {
            ServerFramework framework =
                    ServerFramework.create(HOME, cache, Map.of(), LaunchLog.of(EtcdLog::open, LogSettings.DEFAULT));
            try {
                Map<String, Object> secret = Map.of("password", "plain-as-day");
                framework.start(
                        FeatureList.of(HOME).expand(List.of("scr")),
                        Map.of("single", secret, "factory~one", secret, "deleted", secret));
                BundleContext context = framework.context();
                new ConfigurationWriter(context).delete("deleted", secret);
                Bundle admin = NamedService.find(context, ADMIN).orElseThrow().getBundle();
                admin.stop();
                admin.start();

                Object service =
                        context.getService(NamedService.find(context, ADMIN).orElseThrow());
                assertThat((Object[]) admin.loadClass(ADMIN)
                                .getMethod("listConfigurations", String.class)
                                .invoke(service, "(password=plain-as-day)"))
                        .hasSize(2);
                try (Stream<Path> files = Files.walk(directory)) {
                    assertThat(files.filter(Files::isRegularFile))
                            .isNotEmpty()
                            .allSatisfy(
                                    file -> assertThat(file).content(ISO_8859_1).doesNotContain("plain-as-day"));
                }
            } finally {
                framework.stop();
            }
        }
    }
}
