package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.launcher.proxy.ProxyPlan;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Flags and defaults that belong to the oldest and the newest level. */
class LevelFlagsTest {

    /** The flags of etcd 3.3's help, with their defaults. */
    private static final String DEFAULTS_3_3 = """
            name=default data-dir= wal-dir= snapshot-count=100000 heartbeat-interval=100 election-timeout=1000
            initial-election-tick-advance=true listen-peer-urls=http://localhost:2380
            listen-client-urls=http://localhost:2379 max-snapshots=5 max-wals=5 cors= quota-backend-bytes=0
            max-txn-ops=128 max-request-bytes=1572864 grpc-keepalive-min-time=5s grpc-keepalive-interval=2h
            grpc-keepalive-timeout=20s initial-advertise-peer-urls=http://localhost:2380
            initial-cluster=default=http://localhost:2380 initial-cluster-state=new
            initial-cluster-token=etcd-cluster advertise-client-urls=http://localhost:2379 discovery=
            discovery-fallback=proxy discovery-proxy= discovery-srv= strict-reconfig-check=true
            auto-compaction-retention=0 auto-compaction-mode=periodic enable-v2=true proxy=off
            proxy-failure-wait=5000 proxy-refresh-interval=30000 proxy-dial-timeout=1000 proxy-write-timeout=5000
            proxy-read-timeout=0 ca-file= cert-file= key-file= client-cert-auth=false client-crl-file=
            trusted-ca-file= auto-tls=false peer-ca-file= peer-cert-file= peer-key-file= peer-client-cert-auth=false
            peer-trusted-ca-file= peer-auto-tls=false peer-crl-file= debug=false log-package-levels=
            log-output=default force-new-cluster=false enable-pprof=false metrics=basic listen-metrics-urls=
            auth-token=simple experimental-initial-corrupt-check=false experimental-corrupt-check-time=0s
            experimental-enable-v2v3=""";

    @TempDir
    private Path directory;

    @Test
    void warnsOfWhat36DeprecatesAndLogsWhatCounts() throws IOException {
        String level = "--compatibility-level=3.7";
        Launched launched = Launched.with(directory, level, "--max-snapshots=9", "--v2-deprecation=gone");
        assertThat(String.join("\n", launched.log()))
                .contains("--max-snapshots is deprecated", "--v2-deprecation is deprecated");
        assertThat(LoggedSettings.after(launched.settings())).containsSequence("v2-deprecation", "write-only");
        assertThat(Launched.with(directory, level, "--v2-deprecation=not-yet").status())
                .isEqualTo(2);
    }

    @Test
    void level33KnowsThe62FlagsOfEtcd33WithTheirDefaults() {
        FlagTable table = FlagTable.load();
        assertThat(DEFAULTS_3_3.split("\\s+", -1)).hasSize(62).allSatisfy(line -> {
            String[] parts = line.split("=", 2);
            Flag flag = table.get(parts[0]);
            assertThat(flag.knownAt(Level.V3_3)).as(line).isTrue();
            assertThat(flag.status()).as(line).isNotEqualTo(Flag.Status.IGNORED);
            assertThat(flag.defaultAt(Level.V3_3)).as(line).isEqualTo(parts[1]);
        });
    }

    @Test
    void onlyLevel33ServesV2ByDefaultAndNoLevelAllowsAnOrigin() throws IOException {
        assertThat(at("3.3").configuration(Configurations.MEMBER)).containsEntry("enable-v2", true);
        assertThat(at("3.3").settings().list("cors")).doesNotContain("*").isNotEmpty();
        assertThat(at("3.4").configuration(Configurations.MEMBER)).containsEntry("enable-v2", false);
        assertThat(at("3.4").settings().list("cors")).isEmpty();
        assertThat(at("3.3").plan().orElseThrow().logging().form()).isEqualTo(LineForm.CAPNSLOG);
        assertThat(at("3.3", "--version").out()).startsWith("etcd Version: 3.3.15\n");
    }

    @Test
    void caFileRequiresCertificatesAndTrustedCaFileAloneDoesNot() throws IOException {
        assertThat(withTls("--ca-file=a.pem", "--peer-ca-file=b.pem").configuration(Configurations.ENDPOINT))
                .containsEntry("trusted-ca-file", "a.pem")
                .containsEntry("peer-trusted-ca-file", "b.pem");
        assertThat(withTls("--trusted-ca-file=a.pem").configuration(Configurations.ENDPOINT))
                .containsEntry("trusted-ca-file", "");
        assertThat(withTls("--trusted-ca-file=a.pem", "--client-cert-auth").configuration(Configurations.ENDPOINT))
                .containsEntry("trusted-ca-file", "a.pem");
    }

    @Test
    void trustsBothCaFiles() throws IOException {
        Path first = Files.writeString(directory.resolve("first.pem"), "first");
        Path second = Files.writeString(directory.resolve("second.pem"), "second");
        Object both = withTls("--ca-file=" + first, "--trusted-ca-file=" + second)
                .configuration(Configurations.ENDPOINT)
                .get("trusted-ca-file");
        assertThat(Path.of(String.valueOf(both))).hasContent("first\nsecond");
    }

    @Test
    void refusesCaFileAtALaterLevel() throws IOException {
        Launched refused = at("3.4", "--peer-ca-file=a.pem");
        assertThat(refused.plan()).isEmpty();
        assertThat(String.join("\n", refused.log())).contains("use --peer-trusted-ca-file");
    }

    @Test
    void onlyLevel33TakesOriginsWithoutAPort() throws IOException {
        String data = "--data-dir=" + directory.resolve("data");
        String cors = "--cors=https://a.test, http://b.test:81";
        Path file = Files.writeString(
                directory.resolve("etcd.yml"),
                "cors: https://a.test\ncompatibility-level: '3.3'\ndata-dir: " + directory.resolve("data"));
        assertThat(Launched.with(directory, data, cors, "--compatibility-level", "3.3")
                        .settings()
                        .list("cors"))
                .containsExactly("http://b.test:81", "https://a.test");
        assertThat(Launched.with(directory, "--config-file=" + file).settings().list("cors"))
                .containsExactly("https://a.test");
        assertThat(at("3.4", cors).status()).isEqualTo(2);
    }

    @Test
    void onlyAtLevel33AFlagWinsOverItsVariable() throws IOException {
        List<String> flags = List.of("--data-dir=" + directory.resolve("data"), "--auth-token=simple");
        Launched old =
                Launched.with(directory, Map.of("ETCD_AUTH_TOKEN", "jwt", "ETCD_COMPATIBILITY_LEVEL", "3.3"), flags);
        assertThat(old.settings().text("auth-token")).isEqualTo("simple");
        assertThat(String.join("\n", old.log())).contains("ETCD_AUTH_TOKEN, but unused: shadowed");
        assertThat(Launched.with(directory, Map.of("ETCD_AUTH_TOKEN", "jwt", "ETCD_COMPATIBILITY_LEVEL", "3.4"), flags)
                        .plan())
                .isEmpty();
    }

    @Test
    void logOutputAndDebugChooseTheLog() throws IOException {
        LogSettings chosen =
                at("3.3", "--log-output=stdout", "--debug").plan().orElseThrow().logging();
        assertThat(chosen.outputs()).containsExactly("stdout");
        assertThat(chosen.level()).isEqualTo(LogLevel.DEBUG);
    }

    @Test
    void discoveryFallsBackToAProxyUnlessToldToExit() throws IOException {
        String discovery = "--discovery=http://127.0.0.1:1/token";
        assertThat(ProxyMode.fallsBack(at("3.3", discovery).settings())).isTrue();
        assertThat(ProxyMode.fallsBack(
                        at("3.3", discovery, "--discovery-fallback=exit").settings()))
                .isFalse();
    }

    @Test
    void theProxyGetsItsDialAndWriteTimeouts() throws IOException {
        Launched proxy = at("3.3", "--proxy=on", "--proxy-dial-timeout=7", "--proxy-write-timeout=8");
        assertThat(ProxyPlan.v2(proxy.plan().orElseThrow()).configurations().get("dev.quoin.proxy.v2"))
                .containsEntry("proxy-dial-timeout", 7L)
                .containsEntry("proxy-write-timeout", 8L);
    }

    @Test
    void translatesPackageLevels() throws IOException {
        Launched launched = at("3.3", "--log-package-levels=*=ERROR,wal=DEBUG,unheard=I,etcdmain=CRITICAL");
        Properties properties = new Properties();
        launched.plan().orElseThrow().loggingTo(properties);
        assertThat(LogSettings.from(properties).level()).isEqualTo(LogLevel.ERROR);
        assertThat(properties).containsEntry(LogSettings.LOGGER_LEVELS, "dev.quoin.wal=debug");

        Launched wrong = at("3.3", "--log-package-levels=wal=LOUD");
        assertThat(wrong.plan()).isPresent();
        assertThat(String.join("\n", wrong.log())).contains("couldn't parse log level LOUD, continuing");
    }

    @ParameterizedTest
    @CsvSource({
        "-addr, --advertise-client-urls",
        "-bind-addr, --listen-client-urls",
        "-peers, --initial-cluster",
        "-peer-addr, --initial-advertise-peer-urls",
        "-peer-bind-addr, --listen-peer-urls"
    })
    void namesTheReplacementOfAnOldFlag(String old, String replacement) throws IOException {
        Launched refused = Launched.with(directory, old, "127.0.0.1:2379");
        assertThat(refused.status()).isEqualTo(2);
        assertThat(refused.err()).contains("flag provided but not defined: " + old, "use " + replacement + "=");
    }

    @Test
    void acceptsTheGatesOf37And38() throws IOException {
        assertThat(at("3.7", "--feature-gates=FastLeaseKeepAlive=false,PriorityRequest=true,NonBlockingDefrag=true")
                        .plan())
                .isPresent();
    }

    private Launched withTls(String... flags) throws IOException {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of(
                "--auto-tls",
                "--listen-client-urls=https://127.0.0.1:1",
                "--advertise-client-urls=https://127.0.0.1:1"));
        return at("3.3", all.toArray(String[]::new));
    }

    private Launched at(String level, String... flags) throws IOException {
        List<String> all =
                new ArrayList<>(List.of("--data-dir=" + directory.resolve("data"), "--compatibility-level=" + level));
        all.addAll(List.of(flags));
        return Launched.with(directory, Map.of(), all);
    }
}
