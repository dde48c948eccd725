package dev.quoin.encryption;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.storage.RefusedException;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyFileTest {

    private static final String FIRST = Base64.getEncoder().encodeToString(FixedKeys.bytes(1));
    private static final String SECOND = Base64.getEncoder().encodeToString(FixedKeys.bytes(2));

    @TempDir
    private Path directory;

    private Path path() {
        return directory.resolve("keys");
    }

    private KeyFile keyFile() {
        return new KeyFile(Map.of(KeyFile.SETTING, path().toString()));
    }

    /** A semicolon stands for the end of a line. */
    private static String text(String lines) {
        return lines.replace(";", "\n").replace("ONE", FIRST).replace("TWO", SECOND);
    }

    private void write(String lines) throws IOException {
        Files.writeString(path(), text(lines));
    }

    /** A console saves this for a form that was left empty. */
    @Test
    void anEmptySettingSaysHowToRunWithoutEncryption() {
        assertThatThrownBy(new KeyFile(Map.of(KeyFile.SETTING, ""))::current)
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(
                        "encryption-key-file is empty", "delete the configuration dev.quoin.encryption");
    }

    @Test
    void readsTheFileAsEditorsSaveIt() throws IOException {
        String typed = text("# keys\r;\r;  k1=ONE \r;\tk2\u00a0=\u00a0TWO # since March\r;current = k2");
        for (byte[] bytes :
                List.of(typed.getBytes(UTF_8), ("\ufeff" + typed).getBytes(UTF_8), typed.getBytes(UTF_16))) {
            Files.write(path(), bytes);
            KeyFile keys = keyFile();
            assertThat(keys.current()).contains("k2");
            assertThat(keys.key("k1")).isEqualTo(FixedKeys.BOTH.key("k1"));
            assertThat(keys.key("k2")).isEqualTo(FixedKeys.BOTH.key("k2"));
            assertThat(keys.key("k3")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ONE                            | line 1 is not NAME = KEY
            current = k1;ONE = k1          | line 2 is not NAME = KEY
            current = none;none = ONE      | line 2 is not NAME = KEY
            current = k1;k1 = ONE;k1 = TWO | line 3 repeats the name k1
            current = k1;current = none    | line 2 repeats the name current
            current = k1;k1 = AQEBAQEB     | the key in line 2 is not 32 bytes in Base64
            current = k1;k1 = ONE!         | the key in line 2 is not 32 bytes in Base64
            current = k1;k1 = "ONE         | copy it again
            k1 = ONE                       | needs the line "current = NAME"
            current = k2;k1 = ONE          | needs the line "current = NAME"
            current = ONE                  | needs the line "current = NAME"
            ''                             | needs the line "current = NAME"
            """)
    void refusesAMistakeWithoutQuotingAKey(String lines, String message) throws IOException {
        write(lines);
        assertThatThrownBy(keyFile()::current)
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(path().toString(), message)
                .hasMessageNotContaining("AQEB")
                .hasNoCause();
    }

    @Test
    void valuesMayStandInQuotes() throws IOException {
        write("current = \"k1\";k1 = \"ONE\";k2='TWO' # new");
        KeyFile keys = keyFile();
        assertThat(keys.current()).contains("k1");
        assertThat(keys.key("k1")).isEqualTo(FixedKeys.BOTH.key("k1"));
        assertThat(keys.key("k2")).isEqualTo(FixedKeys.BOTH.key("k2"));
    }

    @Test
    void aKeyThatWasAppendedInAnotherEncodingIsNotSkipped() throws IOException {
        for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            for (String end : List.of("", "\r\n", "\r\n# the next key")) {
                for (String appended : List.of("k2 = TWO;", ";k2 = TWO;")) {
                    Files.writeString(path(), text("\ufeffcurrent = k1;k1 = ONE") + end, charset);
                    Files.writeString(path(), text(appended), StandardOpenOption.APPEND);
                    assertThatThrownBy(keyFile()::current).hasMessageContaining("save it as UTF-8");
                }
            }
        }
    }

    @Test
    void namesAFileThatIsMissing() {
        assertThatThrownBy(keyFile()::current).hasMessageEndingWith(path() + ": it does not exist");
    }

    @Test
    void followsTheFileButKeepsItsKeysThroughABadChange() throws IOException {
        KeyFile keys = keyFile();
        write("current = k1;k1 = ONE");
        assertThat(keys.current()).contains("k1");

        write("current = k1;k1 = TWO");
        assertThat(keys.warnings(List.of("k1"))).singleElement().asString().contains("the key k1 has changed");
        Files.delete(path());
        assertThat(keys.current()).contains("k1");
        assertThat(keys.warnings(List.of("k1"))).singleElement().asString().contains("will not start again");

        write("current = k2;k2 = TWO");
        assertThat(keys.current()).contains("k2");
        assertThat(keys.key("k1")).isEqualTo(FixedKeys.FIRST.key("k1"));
        assertThat(keys.warnings(List.of("k1", "k2")))
                .singleElement()
                .asString()
                .contains("k1 is still needed");
        assertThat(keys.warnings(List.of("k2"))).isEmpty();

        write("current = none;k2 = TWO");
        assertThat(keys.current()).isEmpty();
    }

    @Seeded(count = 100)
    void acceptsOrRefusesAnyText(long seed) {
        byte[] input = Fuzz.mutate(
                new Random(seed), text("current = k1;k1 = ONE;k2 = TWO").getBytes(UTF_8));
        Fuzz.accepts(input, IOException.class, bytes -> {
            KeyList list = KeyList.parse(new String(bytes, UTF_8));
            assertThat(list.keys().keySet()).containsAll(list.current().stream().toList());
        });
    }
}
