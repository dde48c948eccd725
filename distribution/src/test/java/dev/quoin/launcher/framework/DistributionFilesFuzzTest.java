package dev.quoin.launcher.framework;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.quoin.common.karaf.FeatureFile.BundleEntry;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.launcher.flags.Refusal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/** The files that users edit in a distribution: {@code etc/*.cfg} and {@code features/*.xml}. */
final class DistributionFilesFuzzTest {
    private static final int ROUNDS = 20;
    private static final String CHOICE = "# a comment\r\none,\n\ttwo\n";
    private static final String FEATURES = """
            <?xml version="1.0" encoding="UTF-8"?>
            <features name="own" xmlns="urn:x">
              <feature name="one"><feature>two</feature><bundle start-level="20">mvn:g/a/1/jar/x</bundle></feature>
              <!-- a comment -->
              <feature name="two"><bundle><![CDATA[mvn:g.h/b/2]]></bundle><capability>&lt;</capability></feature>
            </features>
            """;

    @TempDir
    Path home;

    @Seeded
    void aDamagedConfigurationIsReadOrRefused(long seed) throws Exception {
        Random random = new Random(seed);
        Path file = home.resolve("com.example.cfg");
        for (Charset charset : List.of(UTF_8, UTF_16)) {
            byte[] valid = "# a comment\nname = m\\u00e9 \nlist: a,\\\n  b\n".getBytes(charset);
            assertThat(ConfigurationFiles.read(Files.write(file, valid)))
                    .containsOnly(entry("name", "mé"), entry("list", "a,b"));
            for (int round = 0; round < ROUNDS; round++) {
                Fuzz.accepts(
                        Fuzz.mutate(random, valid),
                        Refusal.class,
                        input -> ConfigurationFiles.read(Files.write(file, input)));
            }
        }
    }

    @Seeded
    void aDamagedChoiceOfFeaturesIsReadOrRefused(long seed) throws Exception {
        Random random = new Random(seed);
        for (Charset charset : List.of(UTF_8, UTF_16)) {
            byte[] valid = CHOICE.getBytes(charset);
            assertThat(jars(valid, FEATURES.getBytes(UTF_8))).hasSize(2);
            for (int round = 0; round < ROUNDS; round++) {
                Fuzz.accepts(Fuzz.mutate(random, valid), Refusal.class, input -> jars(input, FEATURES.getBytes(UTF_8)));
            }
        }
    }

    @Seeded
    void aDamagedFeatureFileIsReadOrRefused(long seed) throws Exception {
        Random random = new Random(seed);
        byte[] valid = FEATURES.getBytes(UTF_8);
        assertThat(jars(CHOICE.getBytes(UTF_8), valid))
                .containsExactly(home.resolve("system/g/a/1/a-1-x.jar"), home.resolve("system/g/h/b/2/b-2.jar"));
        for (int round = 0; round < 2 * ROUNDS; round++) {
            Fuzz.accepts(Fuzz.mutate(random, valid), Refusal.class, input -> jars(CHOICE.getBytes(UTF_8), input));
        }
    }

    private List<Path> jars(byte[] choice, byte[] features) throws IOException, Refusal {
        Files.write(Files.createDirectories(home.resolve("etc")).resolve("features.cfg"), choice);
        Files.write(Files.createDirectories(home.resolve("features")).resolve("own.xml"), features);
        List<Path> jars = new ArrayList<>();
        for (BundleEntry bundle : FeatureList.of(home).expand(FeatureList.chosen(home, ""))) {
            jars.add(FeatureList.jar(home, bundle.url()));
        }
        return jars;
    }
}
