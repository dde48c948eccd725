package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileTest {
    @TempDir
    Path directory;

    @Test
    void replacesFlagsAndVariables() throws IOException {
        Path file = write("name: abc\ndata-dir: d\nunknown: 1\n");
        Launched launched = Launched.with(
                directory,
                Map.of("ETCD_HEARTBEAT_INTERVAL", "7", "ETCD_NAME", "env"),
                List.of("--name=flag", "--config-file=" + file));
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("name", "abc")
                .containsEntry("heartbeat-interval", 100L)
                .containsEntry("initial-cluster", "abc=http://localhost:2380");
    }

    @Test
    void readsNestedKeysListsAndNanoseconds() throws IOException {
        Launched launched = read("""
                data-dir: d
                client-transport-security:
                  cert-file: c.pem
                  key-file: k.pem
                  client-cert-auth: true
                  trusted-ca-file: ca.pem
                  allowed-hostname: [a, b]
                socket-options: {reuse-port: true}
                cipher-suites:
                  - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
                grpc-keepalive-timeout: 1500000000
                listen-client-urls: http://127.0.0.1:1,https://127.0.0.1:2
                host-whitelist: x,y
                quota-backend-bytes: 8589934592
                auto-compaction-retention: 5m
                """);
        assertThat(launched.configuration(Configurations.ENDPOINT))
                .containsEntry("cert-file", "c.pem")
                .containsEntry("client-cert-auth", true)
                .containsEntry("client-cert-allowed-hostname", new String[] {"a", "b"})
                .containsEntry("socket-reuse-port", true)
                .containsEntry("cipher-suites", new String[] {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"})
                .containsEntry("grpc-keepalive-timeout", 1500L)
                .containsEntry("host-whitelist", new String[] {"x", "y"})
                .containsEntry("listen-client-urls", new String[] {"http://127.0.0.1:1", "https://127.0.0.1:2"});
        assertThat(launched.configuration(Configurations.MEMBER)).containsEntry("quota-backend-bytes", 8_589_934_592L);
    }

    @Test
    void readsJson() throws IOException {
        assertThat(read("{\"name\": \"abc\", \"data-dir\": \"d\", \"snapshot-count\": 5}")
                        .configuration(Configurations.MEMBER))
                .containsEntry("snapshot-count", 5L);
    }

    @Test
    void isContentWithAnEmptyFile() throws IOException {
        assertThat(read("").settings().text("name")).isEqualTo("default");
    }

    @Test
    void keepsAdvertisedDefaultBesideListenUrlsInFile() throws IOException {
        assertThat(read("listen-client-urls: http://127.0.0.1:2379").settings().list("advertise-client-urls"))
                .containsExactly("http://localhost:2379");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            heartbeat-interval: 100ms           | line 1: invalid heartbeat-interval: expected a whole number
            scrub-interval: 12 hours            | a duration such as 500ms, 5s or 12h
            scrub-interval: '12'                | a duration such as 500ms, 5s or 12h
            pre-vote: tRUE                      | true or false
            initial-cluster-state: foo          | one of new, existing
            name: [a, b]                        | expected text
            log-outputs: [[stderr]]             | a list such as [first, second]
            discovery-config: orchard           | expected a mapping
            log-outputs: stderr~  /var/log/etcd | write a list such as [first, second]
            join: >~  http://a:1 # old~         | put the comment on a line before the key
            members: {a: http://a:2, a: http://b:2} | only once
            a: [                                | error converting YAML to JSON: yaml:
            """)
    void showsTheRightFormOfWhatItRefuses(String content, String reason) throws IOException {
        Launched launched = read(content.replace('~', '\n'));
        assertThat(launched.status()).isEqualTo(1);
        assertThat(launched.log().get(1)).contains(reason);
    }

    /** In the files, {@code ~} is a line break, {@code ^} a no-break space, and {@code ¦} the mark of a literal block. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            scrub-interval: 12h                                  | scrub-interval=12h
            scrub-interval: 43200000000000                       | scrub-interval=12h
            election-timeout: '2000'                             | election-timeout=2000
            pre-vote: 'true'                                     | pre-vote=true
            early-election: 0                                    | early-election=false
            compatibility-level: 3.5                             | compatibility-level=3.5
            log-outputs: stderr                                  | log-outputs=stderr
            log-output: [stderr]                                 | log-output=stderr
            deploy-public-keys: my key.pub, other.pub            | deploy-public-keys=my key.pub,other.pub
            deploy-public-keys: ¦~  my key.pub~  other.pub~      | deploy-public-keys=my key.pub,other.pub
            required-filters: first~  second                     | required-filters=first,second
            join: http://a:1                                     | join=http://a:1
            join:~- http://a:1, http://b:1~- http://c:1^         | join=http://a:1,http://b:1,http://c:1
            advertise-client-urls: [http://a:1, http://b:1]      | advertise-client-urls=http://a:1,http://b:1
            advertise-client-urls: >~  http://a:1~  http://b:1~  | advertise-client-urls=http://a:1,http://b:1
            advertise-client-urls: unix:///my dir/s              | advertise-client-urls=unix:///my dir/s
            members:~  m: http://m:2~  b: http://b:2             | members=m=http://m:2,b=http://b:2
            members:~^^m:^http://m:2~^^b: http://b:2             | members=m=http://m:2,b=http://b:2
            members:~- m: http://m:2~- b=http://b:2              | members=m=http://m:2,b=http://b:2
            members: m=http://m:2~  b=http://b:2                 | members=m=http://m:2,b=http://b:2
            members: m=http://m:2,^my b=http://b:2               | members=m=http://m:2,my b=http://b:2
            initial-cluster: b=http://b:2,~  m=http://m:2        | initial-cluster=b=http://b:2,m=http://m:2
            initial-cluster: {m: http://m:2, b: [http://b:2, http://b:3]} | initial-cluster=m=http://m:2,b=http://b:2,b=http://b:3
            feature-gates: {LeaseCheckpoint: true}               | feature-gates=LeaseCheckpoint=true
            feature-gates: AllBeta=true~  AllAlpha=false         | feature-gates=AllBeta=true,AllAlpha=false
            oidc-issuers:~- url=a,audience=x~- url: b~  audience: [y, z] | oidc-issuers=url=a,audience=x;url=b,audience=y,audience=z
            self-signed-cert-validity: 0                         | self-signed-cert-validity=1
            """)
    void aValueMeansWhatItsFlagMeans(String content, String flag) throws IOException {
        String name = flag.substring(0, flag.indexOf('='));
        Launched file = read("name: m\ninitial-advertise-peer-urls: http://m:2\n"
                + content.replace('~', '\n').replace('^', '\u00a0').replace('¦', '|'));
        Launched line = Launched.with(directory, "--name=m", "--initial-advertise-peer-urls=http://m:2", "--" + flag);
        assertThat(file.settings().value(name)).isEqualTo(line.settings().value(name));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            name: a~---~name: b      | true
            name: a~---~name: [      | true
            name: a~---~---~name: b  | true
            ---~name: a~---~# end~   | false
            name: a~...~             | false
            """)
    void warnsOfADocumentThatItDoesNotRead(String content, boolean warned) throws IOException {
        Launched launched = read(content.replace('~', '\n'));
        assertThat(launched.settings().text("name")).isEqualTo("a");
        assertThat(launched.log().stream().anyMatch(line -> line.contains("first YAML document")))
                .isEqualTo(warned);
    }

    @Test
    void readsTheKeysThatRestrictClientCertificates() throws IOException {
        assertThat(read("""
                        listen-client-urls: https://127.0.0.1:1
                        client-transport-security: {auto-tls: true, trusted-ca-file: ca.pem, allowed-cn: [a, b]}
                        ClientTLSInfo: {CRLFile: revoked.crl}
                        """).configuration(Configurations.ENDPOINT))
                .containsEntry("client-cert-allowed-cn", new String[] {"a", "b"})
                .containsEntry("client-crl-file", "revoked.crl");
    }

    @Test
    void anItemOfAListOfCommonNamesMayHaveAComma() throws IOException {
        assertThat(read("peer-transport-security: {trusted-ca-file: ca.pem, allowed-cn: ['Doe, Jo']}")
                        .settings()
                        .list("peer-cert-allowed-cn"))
                .containsExactly("Doe, Jo");
    }

    /** The keys are the JSON tags of {@code v3discovery.DiscoveryConfig} and {@code clientv3.ConfigSpec} in etcd 3.7. */
    @Test
    void readsTheKeysOfV3Discovery() throws IOException {
        Launched launched = read("""
                discovery-config:
                  token: orchard
                  client:
                    endpoints: [a:1, b:1]
                    dial-timeout: 1000000000
                    request-timeout: 2000000000
                    keepalive-time: 3000000000
                    keepalive-timeout: 4000000000
                    secure: {cert: c, key: k, cacert: ca, server-name: s, insecure-transport: false, insecure-skip-tls-verify: true}
                    auth: {username: u, password: p, token: t}
                """);
        assertThat(launched.log()).noneMatch(line -> line.contains("ignoring"));
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("discovery-token", "orchard")
                .containsEntry("discovery-endpoints", new String[] {"a:1", "b:1"})
                .containsEntry("discovery-dial-timeout", 1000L)
                .containsEntry("discovery-request-timeout", 2000L)
                .containsEntry("discovery-keepalive-time", 3000L)
                .containsEntry("discovery-keepalive-timeout", 4000L)
                .containsEntry("discovery-cert", "c")
                .containsEntry("discovery-key", "k")
                .containsEntry("discovery-cacert", "ca")
                .containsEntry("discovery-server-name", "s")
                .containsEntry("discovery-insecure-transport", false)
                .containsEntry("discovery-insecure-skip-tls-verify", true)
                .containsEntry("discovery-user", "u")
                .containsEntry("discovery-password", "p")
                .containsEntry("discovery-auth-token", "t");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            discovery-token: orchard | write discovery-config: {token: VALUE}
            {name: a, name: b}       | a setting twice
            {name: a, Name: b}       | a setting twice
            scrub-interval: 3600     | in nanoseconds
            """)
    void warnsOfWhatItsWriterHardlyMeant(String content, String warning) throws IOException {
        Launched launched = read(content);
        assertThat(launched.plan()).isPresent();
        assertThat(launched.log()).anyMatch(line -> line.contains(warning));
    }

    @Test
    void printsBadUrlsWithoutTheLogsForm() throws IOException {
        Launched launched = read("listen-client-urls: foo");
        assertThat(launched.status()).isEqualTo(1);
        assertThat(launched.err().strip())
                .isEqualTo("unexpected error setting up listen-client-urls: "
                        + "URL scheme must be http, https, unix, or unixs: foo");
    }

    @Test
    void takesEmptyStringsAndListsAsDefaults() throws IOException {
        Launched launched = read("""
                auto-compaction-retention: ""
                auto-compaction-mode: ""
                initial-cluster-state: ""
                listen-client-urls: ""
                log-level: ""
                log-outputs: []
                cors: ""
                wal-dir:
                """);
        assertThat(launched.configuration(Configurations.MEMBER))
                .doesNotContainKey("auto-compaction-retention")
                .containsEntry("auto-compaction-mode", "periodic")
                .containsEntry("initial-cluster-state", "new");
        assertThat(launched.settings().list("listen-client-urls")).containsExactly("http://localhost:2379");
    }

    @ParameterizedTest
    @CsvSource({"2031-03-09", "010", "1.10", "no", "12:30", "1e3"})
    void keepsTextAsItIsWritten(String text) throws IOException {
        assertThat(read("initial-cluster-token: " + text).settings().text("initial-cluster-token"))
                .isEqualTo(text);
    }

    @Test
    void warnsOfKeysThatAreNoSettings() throws IOException {
        assertThat(read("auto-tls: false\nsocket-options: {reuse: true}").log())
                .anyMatch(line -> line.contains("unknown key") && line.contains("\"auto-tls\""))
                .anyMatch(line -> line.contains("unknown key") && line.contains("socket-options.reuse"));
    }

    @ParameterizedTest
    @CsvSource({"periodic,+2,2", "periodic,.5h,1800000ms", "periodic,1h30m,1h30m", "revision,1us,1000", "'',5,0"})
    void normalizesTheRetention(String mode, String given, String expected) throws IOException {
        assertThat(read("auto-compaction-mode: '%s'\nauto-compaction-retention: '%s'".formatted(mode, given))
                        .configuration(Configurations.MEMBER))
                .containsEntry("auto-compaction-retention", expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "m=http://127.0.0.1:1,,        | new      | m=http://127.0.0.1:1",
                "m= HTTP://127.0.0.1:1         | new      | m=http://127.0.0.1:1",
                "m=http://etcd_1:1             | new      | m=http://etcd_1:1",
                "m=http://127.0.0.2:1          | existing | m=http://127.0.0.2:1"
            })
    void acceptsTheInitialClustersThatEtcdAccepts(String given, String state, String expected) throws IOException {
        Launched launched = read("name: m\ninitial-advertise-peer-urls: HTTP://127.0.0.1:1\ninitial-cluster: " + given
                + "\ninitial-cluster-state: " + state);
        assertThat(launched.configuration(Configurations.MEMBER)).containsEntry("initial-cluster", expected);
    }

    private Launched read(String content) throws IOException {
        return Launched.with(directory, "--config-file", write(content).toString());
    }

    private Path write(String content) throws IOException {
        return Files.writeString(directory.resolve("etcd.yaml"), content);
    }
}
