package dev.quoin.exam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.exam.Distribution.Jar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DistributionTest {
    @TempDir
    Path home;

    @BeforeEach
    void writeFeatures() throws IOException {
        Files.createDirectories(home.resolve("features"));
        Files.writeString(home.resolve("features/quoin.xml"), """
                <features>
                  <feature name="quoin-server">
                    <feature>quoin-runtime</feature>
                    <feature dependency="true">scr</feature>
                    <bundle>mvn:dev.quoin/server/1</bundle>
                    <bundle start-level="20">mvn:dev.quoin/api/1</bundle>
                    <bundle start-level="5"> mvn:io.netty/epoll/4/jar/linux </bundle>
                  </feature>
                  <feature name="quoin-runtime">
                    <feature>quoin-runtime</feature>
                    <bundle start-level="10">mvn:dev.quoin/api/1</bundle>
                  </feature>
                  <feature name="server-only"><feature>quoin-server</feature></feature>
                </features>""");
    }

    @Test
    void listsEachBundleOnceByStartLevelInMavensLayout() {
        assertThat(Distribution.at(home).bundles(List.of("quoin-server")))
                .containsExactly(
                        new Jar(home.resolve("system/io/netty/epoll/4/epoll-4-linux.jar"), 5),
                        new Jar(home.resolve("system/dev/quoin/api/1/api-1.jar"), 10),
                        new Jar(home.resolve("system/dev/quoin/server/1/server-1.jar"), 80));
    }

    @Test
    void namesTheFeaturesThatExistWhereOneDoesNot() {
        assertThatThrownBy(() -> Distribution.at(home).bundles(List.of("sever")))
                .hasMessage("the distribution has no feature \"sever\"; choose from [runtime, server, server-only]");
    }

    @Test
    void refusesADirectoryWithoutFeaturesAndAFileWithADocumentType() throws IOException {
        assertThatThrownBy(() -> Distribution.at(home.resolve("features")))
                .hasMessageContaining("is not an unpacked Quoin distribution");

        Files.writeString(home.resolve("features/other.xml"), "<!DOCTYPE features []><features/>");
        assertThatThrownBy(() -> Distribution.at(home)).hasMessageContaining("DOCTYPE");
    }

    @Test
    void aMinusSignLeavesOutABundleAsInTheLauncher() {
        Distribution distribution = Distribution.at(home);
        for (String name : List.of("-server", "-dev.quoin.server")) {
            assertThat(distribution.bundles(List.of(name, "server")))
                    .map(jar -> jar.file().getFileName().toString())
                    .contains("api-1.jar")
                    .doesNotContain("server-1.jar");
            assertThat(distribution.needed(List.of(name, "server"))).contains("server");
        }
        assertThatThrownBy(() -> distribution.bundles(List.of("server", "-wall")))
                .hasMessageContaining("no bundle \"wall\" to leave out");
    }

    @Test
    void anOptionTakesTheDefaultFeaturesUnlessItNamesSome() throws IOException {
        Files.createDirectories(home.resolve("etc"));
        Files.writeString(home.resolve("etc/features.cfg"), "\uFEFF# a comment\r\nquoin-runtime, server-only\r\n");
        QuoinOption option = QuoinOption.quoin().distribution(home);
        assertThat(option.chosenFeatures()).containsExactly("quoin-runtime", "server-only");
        assertThat(option.hasMember()).isTrue();

        assertThat(option.features("quoin-runtime").hasMember()).isFalse();
    }
}
