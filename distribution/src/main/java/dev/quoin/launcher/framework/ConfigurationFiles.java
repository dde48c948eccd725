package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.lib.log.LogLevel;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/** The files {@code etc/PID.cfg} and {@code etc/FACTORY~NAME.cfg}, which configure the bundles that have no flags. */
public final class ConfigurationFiles {
    private static final String VARIABLE = "QUOIN_CONFIG_DIR";
    private static final String SUFFIX = ".cfg";
    private static final String SET_BY_FLAGS = "dev\\.quoin\\.(member|endpoint|log|proxy)([.~].*)?";

    private ConfigurationFiles() {}

    /** Returns whether the settings of a PID are flags, which nothing else may configure. */
    public static boolean isSetByFlags(String pid) {
        return pid.matches(SET_BY_FLAGS);
    }

    /** The directory that {@value #VARIABLE} names, else the distribution's {@code etc}. */
    public static Path directory(Path home, Map<String, String> environment) throws Refusal {
        String named = environment.getOrDefault(VARIABLE, "");
        if (!named.isEmpty() && !Files.isDirectory(Path.of(named))) {
            throw new Refusal(Form.FATAL, VARIABLE + " is not a directory: " + named);
        }
        return named.isEmpty() ? home.resolve("etc") : Path.of(named);
    }

    /** The configurations of the flags and those of the files, by PID. */
    public static Map<String, Map<String, Object>> addTo(
            Map<String, Map<String, Object>> ofFlags, Path directory, LaunchLog log) throws Refusal {
        Map<String, Map<String, Object>> all = new TreeMap<>(ofFlags);
        if (!Files.isDirectory(directory)) {
            return all;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*" + SUFFIX)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                String pid = name.substring(0, name.length() - SUFFIX.length());
                if (pid.matches(SET_BY_FLAGS) || ofFlags.containsKey(pid)) {
                    log.write(LogLevel.WARN, "ignored a file whose settings are flags", "path", file.toString());
                } else if (!pid.equals("features")) {
                    all.put(pid, read(file));
                }
            }
        } catch (IOException e) {
            throw new Refusal(Form.FATAL, "cannot read " + directory + ": " + e);
        }
        return all;
    }

    /** Reads UTF-8 or UTF-16: Windows editors write a byte order mark, and PowerShell writes UTF-16. */
    static String text(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        boolean utf16 = bytes.length > 1 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
        return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replace("\uFEFF", "");
    }

    static Map<String, Object> read(Path file) throws Refusal {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text(file)));
        } catch (IOException | IllegalArgumentException e) {
            throw new Refusal(Form.FATAL, "cannot read " + file + ": " + e);
        }
        // As in Config Admin, keys that differ only in case are the same.
        Map<String, Object> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        properties
                .stringPropertyNames()
                .forEach(key -> settings.put(key, properties.getProperty(key).strip()));
        return settings;
    }
}
