package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import dev.quoin.os.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files {@code etc/PID.cfg} and {@code etc/FACTORY~NAME.cfg}, which configure the bundles that have no flags. */
public final class ConfigurationFiles {
    private static final String VARIABLE = "QUOIN_CONFIG_DIR";
    private static final String SUFFIX = ".cfg";
    private static final String SET_BY_FLAGS = "dev\\.quoin\\.(member|endpoint|log|proxy)([.~].*)?";

    private static final int BYTES_MAX = 4 << 20;
    private static final Pattern ODD_SPACE = Pattern.compile("[\\p{Zs}\\u200B\\u2060\\uFEFF]");
    private static final Pattern INDENT = Pattern.compile("\\s*+");
    private static final Pattern COMMENT = Pattern.compile("\\s*+[#!]");

    /** A key with its separator and the spaces around both. */
    private static final Pattern KEY = Pattern.compile("\\s*+(?:\\\\.|[^\\s=:\\\\])*+\\s*+[=:]?\\s*+");

    private ConfigurationFiles() {}

    /** Returns whether the settings of a PID are flags, which nothing else may configure. */
    public static boolean isSetByFlags(String pid) {
        return pid.matches(SET_BY_FLAGS);
    }

    /** The directory that {@value #VARIABLE} names, else the distribution's {@code etc}. */
    public static Path directory(Path home, Map<String, String> environment) throws Refusal {
        String named = environment.getOrDefault(VARIABLE, "");
        if (!named.isEmpty() && !Files.isDirectory(Path.of(named))) {
            throw new Refusal(
                    Form.FATAL,
                    VARIABLE + " is not a directory: " + named
                            + "; set it to the directory of the .cfg files, or unset it");
        }
        return named.isEmpty() ? home.resolve("etc") : Path.of(named);
    }

    /** Reads the files once, and returns their configurations and those of the flags, by PID. */
    public static Map<String, Map<String, Object>> addTo(
            Map<String, Map<String, Object>> ofFlags, Path directory, LaunchLog log) throws Refusal {
        return new ConfigurationWatcher(directory, ofFlags, log).initial();
    }

    /** Lists the configuration files by PID. */
    public static Map<String, Path> list(Path directory) throws Refusal {
        Map<String, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*" + SUFFIX)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                found.put(name.substring(0, name.length() - SUFFIX.length()), file);
            }
        } catch (IOException | DirectoryIteratorException e) {
            throw new Refusal(Form.FATAL, "cannot read " + directory + ": " + FailureText.of(e, directory));
        }
        found.remove("features");
        return found;
    }

    /** Reads a file in any of the supported encodings. */
    public static String text(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IOException("it is larger than " + (BYTES_MAX >> 20) + " MiB");
        }
        return Text.decode(bytes);
    }

    /** Replaces no-break and zero-width spaces, which come with text that is copied from a web page, by ordinary ones. */
    static String plainSpaces(String text) {
        return ODD_SPACE.matcher(text).replaceAll(" ");
    }

    /** Applies {@link #plainSpaces} around keys and values. The inside of a value stays as it is. */
    private static String plainSyntax(String text) {
        StringBuilder result = new StringBuilder();
        boolean continued = false;
        for (String line : text.lines().toList()) {
            String plain = plainSpaces(line);
            Matcher head = (continued ? INDENT : KEY).matcher(plain);
            int start = head.lookingAt() ? head.end() : 0;
            int end = Math.max(start, plain.stripTrailing().length());
            result.append(plain, 0, start)
                    .append(line, start, end)
                    .append(plain, end, plain.length())
                    .append('\n');
            int backslashes = 0;
            while (line.startsWith("\\", line.length() - backslashes - 1)) {
                backslashes++;
            }
            continued = backslashes % 2 == 1
                    && (continued || !COMMENT.matcher(plain).lookingAt());
        }
        return result.toString();
    }

    /** Reads the settings of one file. */
    public static Map<String, Object> read(Path file) throws Refusal {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(plainSyntax(text(file))));
        } catch (IOException | IllegalArgumentException e) {
            throw new Refusal(Form.FATAL, "cannot read " + file + ": " + FailureText.of(e, file));
        }
        // As in Config Admin, keys that differ only in case are the same.
        Map<String, Object> settings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        properties
                .stringPropertyNames()
                .forEach(key -> settings.put(key, properties.getProperty(key).strip()));
        return settings;
    }
}
