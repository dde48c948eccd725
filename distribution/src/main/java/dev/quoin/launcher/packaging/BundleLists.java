package dev.quoin.launcher.packaging;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.framework.FeatureList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Run by the build: writes {@code lib/NAME.bundles}, from which the scripts make their class paths. Each line is the directory
 * of one bundle without its version, such as {@code system/dev/quoin/rpc}.
 */
public final class BundleLists {
    private BundleLists() {}

    /** Takes the distribution's directory, and then {@code NAME=FEATURE,...} for each list. {@code -FEATURE} leaves bundles out. */
    public static void main(String[] arguments) throws IOException, Refusal {
        Path home = Path.of(arguments[0]);
        FeatureList known = FeatureList.of(home);
        for (String list : List.of(arguments).subList(1, arguments.length)) {
            String[] parts = list.split("=", 2);
            Set<String> directories = new LinkedHashSet<>();
            for (String feature : parts[1].split(",", -1)) {
                boolean leftOut = feature.startsWith("-");
                for (BundleEntry bundle :
                        known.expand(List.of(feature.substring(leftOut ? 1 : 0).strip()))) {
                    Path jar = home.relativize(FeatureList.jar(home, bundle.url()));
                    String directory =
                            jar.subpath(0, jar.getNameCount() - 2).toString().replace('\\', '/');
                    if (leftOut) {
                        directories.remove(directory);
                    } else {
                        directories.add(directory);
                    }
                }
            }
            Path lib = Files.createDirectories(home.resolve("lib"));
            Files.writeString(lib.resolve(parts[0] + ".bundles"), String.join("\n", directories) + "\n");
        }
    }
}
