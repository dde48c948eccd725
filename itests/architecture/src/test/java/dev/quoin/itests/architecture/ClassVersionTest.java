package dev.quoin.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Karaf 4.4 does not start on Java 25, so all that runs in it must load on Java 17, with the libraries that it embeds. */
final class ClassVersionTest {
    /** Java 17 loads neither a module's descriptor in a bundle, nor the classes of a multi-release jar for a later Java. */
    private static final Pattern NOT_LOADED =
            Pattern.compile("META-INF/versions/(1[89]|[2-9]\\d)/|module-info\\.class$");

    private final List<String> tooNew = new ArrayList<>();
    private int classes;

    @Test
    void everyClassOfTheBundlesLoadsOnJava17() throws IOException {
        for (BuiltBundle bundle : BuiltBundle.all()) {
            if (bundle.directory().startsWith(BuiltBundle.ROOT.resolve("bundles"))
                    || bundle.name().equals("exam")) {
                try (Stream<Path> files = Files.walk(bundle.classes())) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        read(file);
                    }
                }
            }
        }
        assertAllLoad();
    }

    @Test
    void everyClassInTheKarafArchiveLoadsOnJava17() throws IOException {
        try (var archives = Files.newDirectoryStream(BuiltBundle.ROOT.resolve("distribution/target"), "*.kar")) {
            for (Path archive : archives) {
                read(archive);
            }
        }
        assertAllLoad();
    }

    private void assertAllLoad() {
        assertThat(classes).as("classes that were read").isGreaterThan(1_000);
        assertThat(tooNew).as("classes for a Java after 17").isEmpty();
    }

    private void read(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            read(BuiltBundle.ROOT.relativize(file).toString().replace('\\', '/'), in);
        }
    }

    private void read(String name, InputStream in) throws IOException {
        if (name.endsWith(".jar") || name.endsWith(".kar")) {
            ZipInputStream zip = new ZipInputStream(in);
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                read(name + "!/" + entry.getName(), zip);
            }
        } else if (name.endsWith(".class") && !NOT_LOADED.matcher(name).find()) {
            // The major version follows the magic number and the minor version.
            in.skipNBytes(6);
            classes++;
            if (new DataInputStream(in).readUnsignedShort() > ClassFile.JAVA_17_VERSION) {
                tooNew.add(name);
            }
        }
    }
}
