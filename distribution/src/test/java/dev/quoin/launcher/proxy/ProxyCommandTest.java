package dev.quoin.launcher.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProxyCommandTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, UTF_8);
    private final ProxyCommand command = new ProxyCommand(out, out, Map.of());

    private Optional<ProxyCommand.Start> read(String line) throws IOException {
        return command.read(List.of(line.split(" ")));
    }

    @Test
    void turnsFlagsIntoConfigurations() throws IOException {
        ProxyPlan plan = read("grpc-proxy start --endpoints a:1 --endpoints=b:2,c:3 --listen-addr :9 --auto-tls"
                        + " --dial-keepalive-time 1m --discovery-srv example.test")
                .orElseThrow()
                .plan();
        assertThat(plan.features()).containsExactly("proxy", "discovery");
        Map<String, Object> proxy = plan.configurations().get("dev.quoin.proxy.grpc");
        assertThat((String[]) proxy.get("endpoints")).containsExactly("a:1", "b:2", "c:3");
        assertThat(proxy).containsEntry("dial-keepalive-time", 60_000L);
        assertThat(plan.configurations().get("dev.quoin.endpoint"))
                .containsEntry("listen-client-urls", "https://0.0.0.0:9")
                .containsEntry("listen-peer-urls", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway", "gateway start --help", "grpc-proxy start -h"})
    void printsHelp(String line) throws IOException {
        assertThat(read(line)).isEmpty();
        assertThat(command.status()).isZero();
        assertThat(printed.toString(UTF_8)).contains("--listen-addr '127.0.0.1:23790'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "gateway start --namespace x | Error: unknown flag: --namespace",
                "gateway stop | Error: unknown command \"stop\"",
                "gateway start --endpoints | Error: flag needs an argument: --endpoints",
                "gateway start --retry-delay 5 | Error: invalid argument \"5\" for \"--retry-delay\" flag",
                "grpc-proxy start --trusted-ca-file ca | KeyFile and CertFile must both be present",
                "grpc-proxy start --auto-tls --client-crl-file r | --client-crl-file needs the authority",
                "grpc-proxy start --cacert ca --endpoints http://a:1 | --cacert and --cert have no effect",
                "gateway start --trusted-ca-file ca | --trusted-ca-file verifies only",
                "grpc-proxy start --tls-min-version TLS1.3 --tls-max-version TLS1.2 | min version (TLS1.3) is greater"
            })
    void refuses(String line, String message) throws IOException {
        assertThat(read(line)).isEmpty();
        assertThat(command.status()).isOne();
        assertThat(printed.toString(UTF_8)).startsWith(message);
    }
}
