package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Bundles reach a running member, and leave it, without a new distribution. */
@ExtendWith(SharedMember.class)
final class InstallTest {
    private static final String ENGINE = "com.example.engine";
    private static final String CODEC = "com.example.codec";

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aThirdPartysEngineIsInstalledUsedKeptAndUninstalled() throws IOException {
        // Longer than a socket's path may be.
        Path data = directory.resolve("a data directory " + "d".repeat(159));
        try (Server member = Members.alone(data, "--enable-v2").startReady()) {
            Map<String, String> acknowledged = installAndSwitch(member);
            member.quoin("bundle", "uninstall", "v2");
            member.awaitAnswer("/v2/keys/", "404 page not found");

            member.kill();
            assertOnlyFilesAndTheSocket(data);
            assertThat(member.tryQuoin("status").text()).contains("is not running");
            Output offline = Etcdutl.run("hashkv", data.toString());
            assertThat(offline.status()).as(offline.text()).isZero();
            // As after an upgrade that an installed bundle does not fit.
            Files.move(unresolvable(), data.resolve("quoin.bundles/old.jar"));
            member.restart();

            assertThat(Members.script(member, "status").text()).containsPattern("backend +text");
            assertThat(member.log())
                    .contains("the installed bundle com.example.old does not start")
                    .containsPattern("--enable-v2 has no effect.*'quoin bundle install' on .*/system/dev/quoin/v2/");
            assertThat(member.quoin("bundles"))
                    .containsPattern(ENGINE + " +1.0.0 +running")
                    .containsPattern(CODEC + " +1.1.0 +running +yes")
                    .containsPattern("com.example.old .*unresolved")
                    .doesNotContain("dev.quoin.v2 ");
            member.quoin("bundle", "uninstall", "com.example.old");
            refusesToUninstallTheEngineInUse(member);

            member.quoin("backend", "switch", "xodus");
            assertRefused(member.tryQuoin("bundle", "uninstall", CODEC), "is required by " + ENGINE);
            member.quoin("bundle", "uninstall", ENGINE);
            member.quoin("bundle", "uninstall", CODEC);
            assertThat(member.quoin("backend", "list")).doesNotContain("text");
            member.quoin("bundle", "install", Repacked.original("v2").toString());
            member.alwaysEmbedded().restart();

            assertThat(member.quoin("bundles", "--all")).doesNotContain("com.example");
            assertThat(data.resolve("quoin.updates")).isEmptyDirectory();
            member.awaitAnswer("/v2/keys/", "\"action\":\"get\"");
            try (Load load = new Load(member)) {
                assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            }
            assertThat(member.stop()).isZero();
            assertThat(member.log()).contains("closed etcd server").doesNotContain("not serving");
            assertThat(data.toFile().list()).doesNotContain("quoin.sock");
        }
    }

    /** Returns what was acknowledged meanwhile. */
    private Map<String, String> installAndSwitch(Server member) throws IOException {
        Path engine = ThirdParty.engine(directory, "1.0.0");
        Path codec = ThirdParty.codec(directory, "1.0.0");
        try (Load load = new Load(member)) {
            load.awaitMore(20);
            assertThat(member.quoin("bundle", "install", engine.toString(), codec.toString()))
                    .contains("installed " + ENGINE + " 1.0.0, " + CODEC + " 1.0.0");
            Files.delete(engine);
            Files.delete(codec);
            assertThat(member.quoin("backend", "switch", "text")).contains("the active backend is text");
            load.awaitMore(20);
            assertThat(load.unavailable()).isEmpty();

            member.quoin(
                    "bundle",
                    "update",
                    CODEC,
                    ThirdParty.codec(directory, "1.1.0").toString());
            load.awaitMore(20);
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            return acknowledged;
        }
    }

    private static void refusesToUninstallTheEngineInUse(Server member) throws IOException {
        assertRefused(member.tryQuoin("bundle", "uninstall", ENGINE), "storage engine in use", "quoin backend switch");
        assertThat(member.quoin("bundle", "stop", ENGINE)).contains("quoin bundle start " + ENGINE);
        assertRefused(member.tryQuoin("bundle", "uninstall", ENGINE), "may need " + ENGINE);
        assertThat(member.quoin("bundle", "start", ENGINE)).contains("serving again");
    }

    private static void assertOnlyFilesAndTheSocket(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(file -> !Files.isRegularFile(file) && !Files.isDirectory(file)))
                    .containsExactly(data.resolve("quoin.sock"));
        }
    }

    @Test
    void whatCannotRunIsRefusedAndNothingStays(Server member) throws IOException {
        String codec = ThirdParty.codec(directory, "1.0.0").toString();
        Path broken = ThirdParty.pack(
                directory, "com.example.broken", "1", Map.of("Bundle-Activator", "com.example.Absent"), Map.of());
        Path text = Files.writeString(directory.resolve("text.jar"), "text");

        assertRefused(
                member.tryQuoin(
                        "bundle", "install", ThirdParty.engine(directory, "1").toString()),
                ENGINE + " cannot be resolved: missing package com.example.codec [1.0.0,2.0.0)");
        assertRefused(
                member.tryQuoin("bundle", "install", codec, unresolvable().toString()),
                "missing package not.there, package nor.here; nothing was installed");
        assertRefused(member.tryQuoin("bundle", "install", codec, broken.toString()), "failed to start");
        assertRefused(member.tryQuoin("bundle", "install", codec, codec), "two of the jars");
        assertRefused(member.tryQuoin("bundle", "install", text.toString()), "is not a jar");
        assertRefused(member.tryQuoin("bundle", "install", text + ".absent"), "cannot read");
        assertRefused(
                member.tryQuoin("bundle", "install", Repacked.original("v3").toString()),
                "already installed",
                "quoin bundle update v3");

        assertThat(member.quoin("bundles", "--all")).doesNotContain("com.example");
        assertThat(member.data().resolve("quoin.bundles").toFile().list()).isNullOrEmpty();
        assertThat(member.log()).containsPattern("failed with an exception.*Caused by.*com.example.Absent");
    }

    @Test
    void aPluginIsInstalledTogetherWithASingletonLibrary(Server member) throws IOException {
        Path library = ThirdParty.pack(
                directory, "com.example.single;singleton:=true", "1", Map.of("Export-Package", "single"), Map.of());
        Path plugin = ThirdParty.pack(directory, "com.example.user", "1", Map.of("Import-Package", "single"), Map.of());
        assertThat(member.tryQuoin(
                                "bundle", "install", unresolvable().toString(), plugin.toString(), library.toString())
                        .text())
                .contains("missing package not.there")
                .doesNotContain("package single");
        member.quoin("bundle", "install", plugin.toString(), library.toString());
        member.quoin("bundle", "uninstall", "com.example.user");
        member.quoin("bundle", "uninstall", "com.example.single");
    }

    @Test
    void whatTheMemberNeedsIsNotUninstalled(Server member) throws IOException {
        for (String name : List.of("wal", "server", "auth", "endpoint", "operations")) {
            assertRefused(member.tryQuoin("bundle", "uninstall", name), "the member needs dev.quoin." + name);
        }
        assertRefused(member.tryQuoin("bundle", "uninstall", "backend.xodus"), "storage engine in use");
        assertRefused(member.tryQuoin("bundle", "uninstall", "lib.xodus"), "required by dev.quoin.backend.xodus");
        assertRefused(member.tryQuoin("bundle", "uninstall", "org.apache.felix.scr"), "OSGi runtime");
        assertThat(member.quoin("status")).containsPattern("state +serving");
    }

    private Path unresolvable() throws IOException {
        return ThirdParty.pack(
                directory, "com.example.old", "1", Map.of("Import-Package", "not.there,nor.here"), Map.of());
    }

    private static void assertRefused(Output output, String... reasons) {
        assertThat(output.text()).contains(reasons);
        assertThat(output.status()).isEqualTo(1);
    }
}
