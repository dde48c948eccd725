package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A protection that was asked for is in force, or the member does not start. In the files, {@code ~} is a line break. */
class ProtectionsTest {
    private static final String TLS = "--listen-client-urls=https://127.0.0.1:1"
            + " --advertise-client-urls=https://127.0.0.1:1 --cert-file=c --key-file=k";
    private static final String PEERS = "--listen-peer-urls=https://127.0.0.1:2 --peer-cert-file=c --peer-key-file=k";

    /** Four lines, which end inside the section. */
    private static final String FILE = """
            listen-client-urls: https://127.0.0.1:1
            client-transport-security:
              cert-file: c
              key-file: k
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TLS --client-cert-auth                       | --client-cert-auth needs the authority
            TLS --client-crl-file=r                      | --client-crl-file needs the authority
            TLS --client-cert-allowed-cn=a               | set --trusted-ca-file
            TLS --client-crl-file=r --trusted-ca-file=a --compatibility-level=3.3 | and --client-cert-auth
            TLS ETCD_TRUSTED_CAFILE=a                    | write ETCD_TRUSTED_CA_FILE
            PEERS --peer-client-cert-auth                | set --peer-trusted-ca-file
            PEERS --peer-cert-allowed-hostname=a         | set --peer-trusted-ca-file
            --client-cert-auth --trusted-ca-file=a       | --client-cert-auth has no effect
            --cert-file=c --key-file=k                   | write https:// in --listen-client-urls
            --auto-tls                                   | --auto-tls has no effect
            --proxy=on --client-cert-auth --trusted-ca-file=a | --client-cert-auth has no effect
            --ca-file=a --trusted-ca-file=b --compatibility-level=3.3 | has no effect
            --peer-client-cert-auth --peer-trusted-ca-file=a  | write https:// in --listen-peer-urls
            """)
    void flagsThatWouldProtectNothingAreRefused(String line, String reason) throws IOException {
        assertRefused(launch(line), reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TLS",
                "ETCD_CA_CERT=a ETCD_CERTFILE=c ETCD_CLIENT_CA_FILE=a ETCD_CLIENT_CERT_FILE=c ETCD_CLIENT_SERVICE_HOST=h",
                "ETCD_CLIENT_CERT_PATH=c ETCD_PEER_CLIENT_CERT_PATH=c",
                "TLS --client-cert-auth --trusted-ca-file=a",
                "TLS --client-crl-file=r --trusted-ca-file=a",
                "TLS --client-cert-auth --ca-file=a --compatibility-level=3.3",
                "TLS --listen-client-urls=http://127.0.0.1:3,https://127.0.0.1:1 --trusted-ca-file=a",
                "PEERS --peer-client-cert-auth --peer-trusted-ca-file=a",
                "--peer-cert-file=c --peer-key-file=k --peer-trusted-ca-file=a",
                "--proxy=on --cert-file=c --key-file=k --trusted-ca-file=a --peer-client-cert-auth",
                "--cert-file=c --key-file=k --listen-metrics-urls=https://127.0.0.1:3",
                "--client-cert-auth=false --cert-file= --tls-min-version=TLS1.3"
            })
    void soundFlagsStart(String line) throws IOException {
        Launched launched = launch(line);
        assertThat(launched.plan()).as("%s", launched.log()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client-cert-auth: true                                  | line 5: client-cert-auth would have no effect
            trusted_ca_file: a                                      | client-transport-security: {trusted-ca-file: VALUE}
            client-transport-security.trusted-ca-file: a            | line 5
            tls-min-verison: TLS1.3                                 | as tls-min-version: VALUE
            '  client-cert-auht: true'                              | line 5: client-cert-auht
            '  require-certificates: true'                          | line 5: require-certificates is no TLS setting
            '  cipher-suites: [A]'                                  | as cipher-suites: VALUE
            peer-transport-securty:~  trusted-ca-file: a            | line 6: trusted-ca-file would have no effect
            peer-transport-security:~  peer-client-cert-auth: true  | line 6: peer-client-cert-auth would have no effect
            peer-security:~- trusted-ca-file: a                     | peer-transport-security: {trusted-ca-file: VALUE}
            '  trusted-ca-file: a~  trusted-ca-file: ""'            | line 5
            client-transport-security: {auto-tls: true}             | line 3: cert-file
            ---~client-transport-security: {client-cert-auth: true} | line 6
            """)
    void aLineThatWouldBeLostIsNamed(String more, String reason) throws IOException {
        assertRefused(launchFile(more, ""), reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "client-cert-auth: false~trusted-ca-file: ''~host-whitelist: '*'",
                "cert-file: c",
                "  colour: false~  log-level: info",
                "colour: blue~log: {file: a}~pid-file: b",
                "base: &base {cert-file: p, key-file: q}~peer-transport-security: {<<: *base, cert-file: r}",
                "listen-peer-urls: https://127.0.0.1:2~peer-transport-security:"
                        + " {cert-file: c, key-file: k, trusted-ca-file: a, peer-client-cert-auth: true}",
                "loop: &loop [*loop]"
            })
    void aLineThatAsksForNothingMoreIsNoReasonToRefuse(String more) throws IOException {
        Launched launched = launchFile(more, "");
        assertThat(launched.plan()).as("%s", launched.log()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --trusted-ca-file=a          | --trusted-ca-file has no effect beside --config-file
            ETCD_CLIENT_CERT_AUTH=true   | ETCD_CLIENT_CERT_AUTH has no effect beside --config-file
            --cert-file=other            | client-transport-security: {cert-file: VALUE}
            --storage-backend=memory     | --storage-backend contradicts storage-backend
            """)
    void whatTheFileWouldOverrideIsRefused(String beside, String reason) throws IOException {
        assertRefused(launchFile("storage-backend: xodus", beside), reason);
    }

    @Test
    void quoinsOwnFlagsCountBesideTheFileAndEtcdsDoNot() throws IOException {
        Launched launched = launchFile(
                "storage-backend: xodus",
                "--compatibility-level=3.3 --storage-backend=xodus --cert-file=c --name=other --auto-tls=false"
                        + " ETCD_ENABLE_CONSOLE=true ETCD_CLIENT_CERT_AUTH=false ETCD_MAX_WALS=many");
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("compatibility-level", "3.3")
                .containsEntry("name", "default");
        assertThat(launched.configuration(Configurations.ENDPOINT)).containsEntry("enable-console", true);
    }

    private void assertRefused(Launched launched, String reason) {
        assertThat(launched.status()).isOne();
        assertThat(String.join("\n", launched.log())).contains(reason);
        assertThat(directory.resolve("data")).doesNotExist();
    }

    private Launched launchFile(String more, String beside) throws IOException {
        Path file = Files.writeString(directory.resolve("etcd.yaml"), FILE + more.replace('~', '\n'));
        return launch(beside, "--config-file=" + file);
    }

    private Launched launch(String line, String... more) throws IOException {
        Map<String, String> variables = new HashMap<>();
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--data-dir=" + directory.resolve("data"));
        for (String word :
                line.replaceFirst("^TLS", TLS).replace("PEERS", PEERS).split(" ", -1)) {
            if (word.startsWith("ETCD_")) {
                variables.put(word.split("=", 2)[0], word.split("=", 2)[1]);
            } else if (!word.isEmpty()) {
                arguments.add(word);
            }
        }
        return Launched.with(directory, variables, arguments);
    }
}
