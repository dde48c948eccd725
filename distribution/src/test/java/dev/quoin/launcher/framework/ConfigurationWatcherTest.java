package dev.quoin.launcher.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigurationWatcherTest implements ConfigurationWatcher.Target {
    private final List<String> changes = new ArrayList<>();
    private Path file;
    private Path logFile;
    private EtcdLog log;
    private ConfigurationWatcher watcher;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        Path etc = Files.createDirectory(home.resolve("etc"));
        file = Files.writeString(etc.resolve("a.cfg"), "rule = on");
        logFile = home.resolve("log");
        LogSettings settings = new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(logFile.toString()));
        log = EtcdLog.open(settings);
        watcher = new ConfigurationWatcher(etc, Map.of(), LaunchLog.of(any -> log, settings));
        assertThat(watcher.initial()).isEqualTo(Map.of("a", Map.of("rule", "on")));
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void aProtectionInAFileThatIsIgnoredStopsTheStart() throws Exception {
        Files.writeString(file.resolveSibling("dev.quoin.endpoint.cfg"), "metrics = basic\ntrusted-ca-file = ca.pem");
        assertThatThrownBy(watcher::initial).hasMessageContaining("give the flag --trusted-ca-file");
    }

    @Test
    void newChangedAndDeletedFilesTakeEffectOnce() throws Exception {
        Files.writeString(file, "rule = off");
        for (String name : List.of("b~one.cfg", "features.cfg", "dev.quoin.member.cfg", ".#a.cfg", "a.cfg~")) {
            Files.writeString(file.resolveSibling(name), "");
        }
        scan(3);
        Files.delete(file);
        scan(3);
        assertThat(changes).containsExactly("{a={rule=off}}", "{b~one={}}", "deleted a");
    }

    @Test
    void aFileThatIsBeingSavedChangesNothing() throws Exception {
        Files.delete(file);
        watcher.scan(this, true);
        Files.writeString(file, "ru");
        scan(1);
        Files.writeString(file, "# a new comment\nrule = on");
        scan(3);
        assertThat(changes).isEmpty();
    }

    @Test
    void aCommentAfterAValueIsKeptAndNamedOnce() throws Exception {
        Files.writeString(file, "rule = secret # note\nempty = # note\ncolour = #fff\nurl = http://a/#b");
        scan(4);
        assertThat(changes).singleElement().asString().contains("rule=secret # note");
        assertThat(Files.readAllLines(logFile))
                .filteredOn(line -> line.contains("part of the value"))
                .singleElement()
                .asString()
                .contains("empty", "rule")
                .doesNotContain("secret", "colour", "url");
    }

    @Test
    void anInstallDoesNotWaitForASecondScan() throws Exception {
        Files.writeString(file, "rule = off");
        watcher.scan(this, true);
        assertThat(changes).containsExactly("{a={rule=off}}");
    }

    @Test
    void anUnreadableFileOrDirectoryKeepsItsConfigurationAndHoldsUpNoOther() throws Exception {
        Files.writeString(file, "path = C:\\users");
        Files.writeString(file.resolveSibling("b.cfg"), "");
        scan(3);
        Files.move(file.getParent(), logFile.resolveSibling("moved"));
        scan(3);
        assertThat(changes).containsExactly("{b={}}");
        assertThat(Files.readAllLines(logFile))
                .filteredOn(line -> line.contains("failed to reload"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rule_= a_é",
                "rule _= a_é",
                "rule =_a_é",
                "_rule: a_é_\r\n",
                "rule_a_\\\n__é",
                "_# c:\\\nrule_=a_é"
            })
    void noBreakSpacesCountOnlyInsideAValue(String text) throws Exception {
        for (String charset : List.of("UTF-8", "UTF-16")) {
            Files.writeString(file, text.replace('_', '\u00a0'), Charset.forName(charset));
            assertThat(ConfigurationFiles.read(file)).isEqualTo(Map.of("rule", "a\u00a0é"));
        }
    }

    @Test
    void aFileInACodePageIsRefusedWithItsNameAndLine() throws Exception {
        Files.writeString(file, "a = 1\nrule = é\n", Charset.forName("windows-1252"));
        assertThatThrownBy(() -> ConfigurationFiles.read(file))
                .hasMessageContainingAll(file.toString(), "line 2", "save it as UTF-8");
    }

    private void scan(int times) {
        for (int i = 0; i < times; i++) {
            watcher.scan(this, false);
        }
    }

    @Override
    public void write(Map<String, Map<String, Object>> configurations) {
        changes.add(configurations.toString());
    }

    @Override
    public void delete(String pid, Map<String, Object> properties) {
        changes.add("deleted " + pid);
    }
}
