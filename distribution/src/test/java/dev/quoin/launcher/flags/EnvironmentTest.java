package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EnvironmentTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_DISCOVERY_AUTH_TOKEN | plum                              | ***
            ETCD_DISCOVERY_TOKEN      | plum                              | ***
            ETCD_JOIN_PASSWORD        | plum                              | ***
            ETCD_JOIN_USER            | ann:plum                          | ann:***
            ETCD_DISCOVERY_PROXY      | http://ann:plum/plum@127.0.0.1:1  | http://***@127.0.0.1:1
            ETCD_DISCOVERY_PROXY      | ann:plum@127.0.0.1:1              | ***@127.0.0.1:1
            ETCD_DISCOVERY            | http://ann:plum@127.0.0.1:1/plum  | http://***@127.0.0.1:1/***
            ETCD_LISTEN_CLIENT_URLS   | ftp://ann:plum@127.0.0.1:1        | ftp://***@127.0.0.1:1
            ETCD_ROOT_SECRET          | plum                              | ETCD_ROOT_SECRET=***
            ETCD_AUTH_TOKEN           | simple                            | simple
            """)
    void theLogShowsAVariableWithoutItsSecret(String name, String value, String shown, @TempDir Path directory)
            throws IOException {
        Launched launched =
                Launched.with(directory, Map.of(name, value), List.of("--data-dir=" + directory.resolve("data")));

        assertThat(launched.log() + launched.err()).contains(name, shown).doesNotContain("plum");
    }
}
