package dev.quoin.ctl.offline;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The bundles that {@code quoin bundle install} has put into a data directory, as plain jars. */
final class AddedEngines {
    private AddedEngines() {}

    /** A class loader with this program's classes and those jars. */
    static ClassLoader loader(Path dataDirectory) {
        ClassLoader own = AddedEngines.class.getClassLoader();
        Path directory = dataDirectory.resolve("quoin.bundles");
        if (!Files.isDirectory(directory)) {
            return own;
        }
        List<URL> urls = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory, "[!.]*.jar")) {
            for (Path installed : jars) {
                Path updated = dataDirectory.resolve("quoin.updates").resolve(installed.getFileName());
                Path jar = Files.exists(updated) ? updated : installed;
                if (isOwn(jar)) {
                    urls.add(jar.toUri().toURL());
                } else {
                    System.err.println("warning: not loading " + jar + ": run this command as the file's owner");
                }
            }
        } catch (IOException e) {
            System.err.println("warning: cannot read " + directory + ": " + e);
        }
        return new URLClassLoader(urls.toArray(URL[]::new), own);
    }

    /** Root must not run code that the member's user can write. */
    private static boolean isOwn(Path jar) throws IOException {
        Path self = Path.of("/proc/self");
        String user = Files.exists(self) ? Files.getOwner(self).getName() : System.getProperty("user.name");
        return Files.getOwner(jar).getName().equals(user);
    }
}
