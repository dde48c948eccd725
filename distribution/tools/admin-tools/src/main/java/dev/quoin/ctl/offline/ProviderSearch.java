package dev.quoin.ctl.offline;

import dev.quoin.api.env.Disk;
import dev.quoin.api.providers.CoreService;
import dev.quoin.api.providers.StorageProviders;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.backend.LauncherLoader;
import dev.quoin.common.datadir.DataLayout;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Finds the third parties' providers of a data directory. The launcher's {@code ProviderFramework} runs them as bundles. That takes a
 * second or two, so this class first looks whether there can be any.
 *
 * @param keyFile the member's {@code --encryption-key-file}, or the empty string
 */
record ProviderSearch(String keyFile) {

    private static final String FRAMEWORK = "dev.quoin.launcher.offline.ProviderFramework";

    /** The name of the bundle, and the PID of its configuration. */
    private static final String ENCRYPTION = "dev.quoin.encryption";

    /** Returns nothing if the member would run on Quoin's own providers. */
    Optional<StorageProviders> find(OfflineMember member) throws IOException {
        Map<String, Map<String, Object>> configurations = new TreeMap<>();
        if (!keyFile.isEmpty()) {
            configurations.put(ENCRYPTION, Map.of("encryption-key-file", keyFile));
        }
        Optional<StorageProviders> found = Optional.empty();
        Path home = LauncherLoader.home().orElse(null);
        if (home != null && (!configurations.isEmpty() || mayHaveProviders(home, member))) {
            configurations.putAll(DeployedConfigurations.of(member.dataDirectory()));
            found = Optional.of(load(home, member, configurations))
                    .filter(providers -> !providers.thirdParties().isEmpty());
        }
        if (!keyFile.isEmpty()
                && found.stream()
                        .flatMap(providers -> providers.thirdParties().stream())
                        .noneMatch(provider -> provider.bundle().equals(ENCRYPTION))) {
            throw new RefusedException("--encryption-key-file needs a distribution with the feature encryption");
        }
        return found;
    }

    private static boolean mayHaveProviders(Path home, OfflineMember member) throws IOException {
        String named = System.getenv().getOrDefault("QUOIN_CONFIG_DIR", "");
        Path etc = named.isEmpty() ? home.resolve("etc") : Path.of(named);
        if (Files.exists(etc.resolve(ENCRYPTION + ".cfg"))
                || member.disk().list(member.snapDirectory()).stream()
                        .anyMatch(name -> name.endsWith(DataLayout.REQUIRED_SUFFIX))) {
            return true;
        }
        Path data = member.dataDirectory();
        for (Path jars : List.of(
                home.resolve("system").resolve("own"), data.resolve("quoin.bundles"), data.resolve("quoin.updates"))) {
            if (Files.isDirectory(jars)) {
                try (Stream<Path> files = Files.walk(jars, FileVisitOption.FOLLOW_LINKS)) {
                    if (files.filter(file -> file.toString().endsWith(".jar")).anyMatch(ProviderSearch::mayProvide)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean mayProvide(Path jar) {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            return manifest != null && CoreService.mayBeProvidedBy(manifest.getMainAttributes()::getValue);
        } catch (IOException unreadable) {
            // A provider that has written the directory is required, and the framework then names this jar.
            return false;
        }
    }

    private static StorageProviders load(
            Path home, OfflineMember member, Map<String, Map<String, Object>> configurations) throws IOException {
        try {
            return (StorageProviders) LauncherLoader.of(home)
                    .loadClass(FRAMEWORK)
                    .getMethod("load", Path.class, Path.class, Path.class, Disk.class, Map.class)
                    .invoke(
                            null,
                            home,
                            member.dataDirectory().toAbsolutePath(),
                            member.walDirectory().toAbsolutePath(),
                            member.disk(),
                            configurations);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw cause instanceof IOException failure
                    ? failure
                    : new IOException("cannot load the providers: " + cause, e);
        }
    }
}
