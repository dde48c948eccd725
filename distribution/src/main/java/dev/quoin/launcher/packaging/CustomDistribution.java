package dev.quoin.launcher.packaging;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.common.karaf.FeatureFile.Feature;
import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.launcher.framework.BundleName;
import dev.quoin.launcher.framework.FeatureList;
import dev.quoin.os.FailureText;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a distribution from another one, with only the bundles of the chosen features, plus the user's bundles as the
 * feature {@value #OWN} or as {@link Replacements}. The {@link PackedFiles} are copied unchanged, except the tools that were not chosen
 * and, on request, the native cryptography library.
 */
public final class CustomDistribution {
    /** The feature of the bundles that were added. */
    static final String OWN = "own";

    static final String CHOICE_FILE = "etc/features.cfg";

    private static final String OWN_FILE = "features/own.xml";
    private static final String NATIVE_CRYPTO = "lib/native/";
    private static final String SUFFIX = ".tar.gz";

    private final Path home;
    private final List<String> features;
    private final List<OwnBundle> added;
    private final ToolSelection tools;
    private final boolean nativeCrypto;
    private final List<String> included;

    /**
     * What a tarball has. Paths are from the distribution's root.
     *
     * @param configurations the configuration files that it has although the user did not name them
     * @param leftOut the files and directories that are neither the release's nor read by a distribution
     */
    public record Contents(int bundles, List<String> configurations, List<String> leftOut) {}

    /**
     * @param home the distribution to take from
     * @param features names of features
     * @param nativeCrypto whether to copy the native cryptography library, if {@code home} has it
     * @param included further files to copy, by their paths from {@code home}
     */
    public CustomDistribution(
            Path home,
            List<String> features,
            List<OwnBundle> added,
            ToolSelection tools,
            boolean nativeCrypto,
            List<String> included) {
        this.included = included;
        this.nativeCrypto = nativeCrypto;
        this.tools = tools;
        this.home = home;
        this.features = features;
        this.added = added;
    }

    /** Writes the tarball, whose top directory has the tarball's name. */
    public Contents write(Path tarball) throws Refusal {
        String root = tarball.getFileName().toString();
        if (!root.endsWith(SUFFIX)) {
            throw new Refusal(
                    Form.USAGE,
                    "the tarball's name " + tarball + " does not end with " + SUFFIX + "; correct --output");
        }
        root = root.substring(0, root.length() - SUFFIX.length());
        Map<String, Path> files = new TreeMap<>();
        Map<String, String> texts = new TreeMap<>();
        List<String> chosen = new ArrayList<>(features);
        FeatureList known = FeatureList.of(home);
        Replacements replacements = new Replacements();
        List<OwnBundle> beside = new ArrayList<>(added);
        for (BundleEntry entry : known.expand(features)) {
            Path jar = present(FeatureList.jar(home, entry.url()));
            OwnBundle successor = successor(jar);
            beside.remove(successor);
            if (successor == null || isSame(jar, successor.jar())) {
                files.put(place(entry), jar);
            } else {
                files.put(place(successor.entry()), successor.jar());
                replacements.add(entry, place(entry), successor.entry(), place(successor.entry()));
            }
        }
        if (!beside.isEmpty()) {
            Map<String, Integer> own = new TreeMap<>();
            Feature before = known.feature(OWN);
            if (before != null && chosen.contains(OWN)) {
                before.bundles().forEach(entry -> own.put(replacements.urlFor(entry), entry.startLevel()));
            }
            for (OwnBundle bundle : beside) {
                own.put(bundle.entry().url(), bundle.entry().startLevel());
                files.put(place(bundle.entry()), bundle.jar());
            }
            if (!chosen.contains(OWN)) {
                chosen.add(OWN);
            }
            texts.put(OWN_FILE, feature(own));
        }
        int bundles = files.size();
        texts.put(
                CHOICE_FILE,
                "# The features of this distribution, by their names in features/*.xml.\n" + String.join("\n", chosen)
                        + "\n");
        DistributionCheck.check(files.values());
        try {
            PackedFiles packed = PackedFiles.of(
                    home, included, added.stream().map(OwnBundle::jar).toList());
            files.putAll(packed.files());
            replacements.rewrite(files).forEach(texts::putIfAbsent);
            files.keySet().removeIf(tools::leavesOut);
            if (!nativeCrypto) {
                files.keySet().removeIf(file -> file.startsWith(NATIVE_CRYPTO));
            }
            write(tarball, root, files, texts);
            return new Contents(bundles, packed.configurations(), packed.leftOut());
        } catch (FileAlreadyExistsException e) {
            throw new Refusal(Form.RAW, "cannot write " + tarball + ": " + e.getFile() + " is not a directory");
        } catch (AccessDeniedException e) {
            throw new Refusal(Form.RAW, "cannot write " + tarball + ": " + e.getFile() + ": permission denied");
        } catch (IOException e) {
            throw new Refusal(Form.RAW, "cannot write " + tarball + ": " + FailureText.of(e, tarball));
        }
    }

    /** Returns the user's bundle that replaces a jar of the distribution, or null. */
    private @Nullable OwnBundle successor(Path jar) throws Refusal {
        BundleName name = BundleName.of(jar);
        return added.stream()
                .filter(bundle -> bundle.name().replaces(name))
                .findFirst()
                .orElse(null);
    }

    /** Maven passes Quoin's own jars if a bundle depends on them in the scope {@code compile}. */
    private static boolean isSame(Path jar, Path other) throws Refusal {
        try {
            return Files.mismatch(jar, other) < 0;
        } catch (IOException e) {
            throw new Refusal(Form.RAW, "cannot read " + other + ": " + FailureText.of(e, other));
        }
    }

    /** Overwrites in place, which keeps the mode, owner and links of an existing file. */
    private static void write(Path tarball, String root, Map<String, Path> files, Map<String, String> texts)
            throws IOException {
        long newest = 0;
        Path parent = tarball.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(tarball))) {
            TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(out), "UTF-8");
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
            for (Map.Entry<String, Path> file : files.entrySet()) {
                long modified = Files.getLastModifiedTime(file.getValue()).toMillis() / 1000;
                newest = Math.max(newest, modified);
                if (!texts.containsKey(file.getKey())) {
                    boolean executable = file.getKey().matches("bin/.*|service/[^.]*");
                    add(tar, root + "/" + file.getKey(), Files.readAllBytes(file.getValue()), executable, modified);
                }
            }
            for (Map.Entry<String, String> text : texts.entrySet()) {
                byte[] content = text.getValue().getBytes(StandardCharsets.UTF_8);
                add(tar, root + "/" + text.getKey(), content, false, newest);
            }
            // Skipped after a failure, so that the trailers are missing and tar and gzip reject the incomplete file.
            tar.close();
        }
    }

    private static void add(
            TarArchiveOutputStream tar, String name, byte[] content, boolean executable, long modifiedSeconds)
            throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        entry.setMode(executable ? 0755 : 0644);
        entry.setModTime(modifiedSeconds * 1000);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    private static String feature(Map<String, Integer> startLevels) {
        StringBuilder xml = new StringBuilder("""
                <?xml version="1.0" encoding="UTF-8"?>
                <features name="own" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
                  <feature name="own">
                """);
        startLevels.forEach((url, level) -> xml.append("    <bundle start-level=\"")
                .append(level)
                .append("\">")
                .append(url)
                .append("</bundle>\n"));
        return xml.append("  </feature>\n</features>\n").toString();
    }

    private String place(BundleEntry entry) throws Refusal {
        return PackedFiles.slashed(home.relativize(FeatureList.jar(home, entry.url())));
    }

    private static Path present(Path jar) throws Refusal {
        if (!Files.isReadable(jar)) {
            throw new Refusal(
                    Form.RAW,
                    "a bundle of a chosen feature is missing: " + jar
                            + "; leave its feature out of --features, or give a complete distribution in --from");
        }
        return jar;
    }
}
