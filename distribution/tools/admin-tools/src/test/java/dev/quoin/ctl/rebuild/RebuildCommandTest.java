package dev.quoin.ctl.rebuild;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.etcdctl.cli.ConnectionOptions.Credentials;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildCommandTest {
    @Test
    void takesEtcdctlsFormsOfOptions() throws Exception {
        RebuildOptions options = parse(
                "--data-dir /d --endpoints=a:1,https://b:2 --endpoints http://c:3 --insecure-skip-tls-verify --timeout=30s --user root:@x");
        assertThat(options.endpoints()).containsExactly("https://a:1", "https://b:2", "http://c:3");
        assertThat(options.timeout()).isEqualTo(Duration.ofSeconds(30));
        assertThat(options.cluster().credentials()).isEqualTo(new Credentials("root", "@x", ""));
    }

    @ParameterizedTest
    @CsvSource({"90, 90", "1m, 60", "1h0.5m, 3630"})
    void takesSecondsOrADurationAsTimeout(String text, long seconds) throws Exception {
        assertThat(parse("--data-dir=/d --timeout=" + text).timeout()).hasSeconds(seconds);
    }

    @Test
    void defaultsToTheLocalEndpoint() throws Exception {
        assertThat(parse("--data-dir=/d").endpoints()).containsExactly("http://127.0.0.1:2379");
    }

    @ParameterizedTest
    @CsvSource({
        "--endpoints=a:1, Missing required option",
        "--data-dir=, the path is empty",
        "--data-dir=/d --data=x, Unknown option",
        "--data-dir=/d --timeout=soon, not a number of seconds",
    })
    void refusesWhatItCannotUse(String line, String reason) {
        assertThatThrownBy(() -> parse(line)).hasMessageContaining(reason);
    }

    private static RebuildOptions parse(String line) throws CommandException {
        RebuildCommand command = new RebuildCommand();
        Commands.parser(command).parseArgs(line.split(" "));
        return command.options();
    }
}
