package dev.quoin.os;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShellWordsTest {
    @Test
    void anOrdinaryPathOrListOfUrlsStaysAsItIs() {
        assertThat(ShellWords.quote("/var/lib/m-1.etcd")).isEqualTo("/var/lib/m-1.etcd");
        assertThat(ShellWords.quote("http://a:2379,http://b:2379")).isEqualTo("http://a:2379,http://b:2379");
    }

    @DisabledOnOs(OS.WINDOWS)
    @ParameterizedTest
    @ValueSource(strings = {"", "my data", "it's", "$HOME", "a;b", "*", "~", "a\\b", "\"", "http://[::1]:2379", "a\nb"})
    void theShellReadsOneWordWithTheSameText(String text) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", "printf '<%s>' " + ShellWords.quote(text)).start();
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).isEqualTo("<" + text + ">");
    }
}
