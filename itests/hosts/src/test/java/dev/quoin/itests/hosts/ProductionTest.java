package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows "Going to production", and runs each block unchanged where its first line says. {@code m1} and {@code m2} begin with the Debian
 * package, and all other machines with the tarball.
 */
@Tag("long")
final class ProductionTest {
    private static final List<String> ALL = List.of("m1", "m2", "m3");

    /** The test's own checks use etcd's client, which starts faster. */
    private static final String ETCDCTL = "'" + SystemEtcd.CLIENT + "' ";

    private static final String AS_APP = "ETCDCTL_CERT=app.crt ETCDCTL_KEY=app.key " + ETCDCTL;

    private final Set<String> packaged = new HashSet<>(Set.of("m1", "m2"));
    private final Set<Guide.Step> done = new HashSet<>();
    private Guide page;
    private Machines machines;

    @BeforeEach
    void openTheWorkstation(@TempDir Path home, @TempDir Path unpacked) throws IOException {
        assumeTrue(Program.output("id", "-u").strip().equals("0"), "only root can make the machines");
        String name = "quoin-" + HostProject.quoinVersion();
        Path tarball = Files.copy(Distribution.HOME.resolveSibling(name + ".tar.gz"), home.resolve(name + ".tar.gz"));
        Program.output("tar", "xzf", tarball, "-C", unpacked);
        Program.output("../../distribution/deb/build", unpacked.resolve(name), home, "all");
        page = Guide.read(Path.of("../../distribution/docs/production.md"));
        machines = Machines.open(home);
    }

    @AfterEach
    void closeTheWorkstation() {
        if (machines != null) {
            machines.close();
        }
    }

    @Test
    void thePageBuildsAProtectedClusterAndRestoresIt() throws IOException {
        machines.run("boot m1; boot m2; boot m3");
        for (int number = 1; number <= 5; number++) {
            follow(step(number), ALL);
        }
        backUp();
        assertStrangersAreRefused();
        assertSecretsAreWhereThePageSays();
        startPrometheus();
        assertThatAnUpgradeRestartsBothServices();

        replaceTheFirstMachine();
        loseAllButTheArchiveAndItsKey();
        assertThat(done).containsAll(page.steps());
    }

    private void assertStrangersAreRefused() throws IOException {
        assertThat(machines.run(AS_APP + "get /other || :")).contains("permission denied");
        assertThat(machines.run("""
                        ask() { curl -s -o /dev/null -w '%{http_code} ' --cacert ca.crt "$@" || :; }
                        ask --cert app.crt --key app.key https://m2:2379/version
                        ask https://m2:2379/version
                        ask http://m2:2379/version
                        ask --insecure --cert root.crt --key root.key https://m2:2380/members
                        ask http://m2:2380/members
                        """)).isEqualTo("200 000 000 000 000 ");
    }

    private void assertSecretsAreWhereThePageSays() throws IOException {
        String list = "cd /etc/quoin-secrets; find . -perm /077; echo *";
        assertThat(machines.on("m1", list))
                .isEqualTo(
                        "archiver.crt archiver.key backup.public ca.crt data.keys member.crt member.key peer-ca.pem\n");
        assertThat(machines.on("m3", list)).isEqualTo("ca.crt data.keys member.crt member.key peer-ca.pem\n");
        assertNoClearText();
    }

    private void assertNoClearText() throws IOException {
        for (String machine : ALL) {
            assertThat(machines.on(machine, "cd /var/lib/quoin; grep -rls /app/greeting . /mnt/backup || :"))
                    .isEmpty();
        }
    }

    /** It ends once all four targets have been up for several evaluations, and no alert is pending but those that a busy machine causes. */
    private void startPrometheus() throws IOException {
        String configuration = page.files().get("/etc/prometheus/prometheus.yml");
        machines.run("""
                mkdir ~/prometheus
                cp ~/quoin/kubernetes/helm/etcd-operator/monitoring/alerts.yaml ~/prometheus/quoin-alerts.yaml
                cat >~/prometheus/prometheus.yml <<'END'
                global: {scrape_interval: 3s, evaluation_interval: 3s}
                %sEND
                env -C ~/prometheus prometheus --config.file=prometheus.yml --storage.tsdb.path=data \\
                  --web.listen-address=127.0.0.1:9090 >~/prometheus/log 2>&1 &
                prometheus=$!
                quiet='count(up == 1 and up offset 9s == 1) == 4 unless on () ALERTS{alertname!~".*(LeaderChanges|SlowDisk)"}'
                until curl -s 127.0.0.1:9090/api/v1/query --data-urlencode "query=$quiet" | grep -q '"value"'; do
                  kill -0 $prometheus; sleep 1
                done
                """.formatted(configuration));
    }

    private void assertThatAnUpgradeRestartsBothServices() throws IOException {
        String processes = "systemctl is-active quoin quoin-archiver >/dev/null; cat /run/quoin*.pid";
        List<String> before = machines.on("m1", processes).lines().toList();
        machines.on("m1", "apt reinstall -y ./quoin_*.deb");
        assertThat(machines.on("m1", processes).lines()).hasSize(2).doesNotContainAnyElementsOf(before);
        start(ALL);
    }

    /** Step 4 without the block that bootstraps a new cluster. */
    private void start(List<String> names) throws IOException {
        follow(List.of(step(4).getFirst(), step(4).getLast()), names);
    }

    /** The services start on empty directories. The block with which the drill begins then stops them. */
    private void assertThatNoEmptyClusterForms() throws IOException {
        follow(step(4).subList(0, 1), ALL);
        for (String machine : ALL) {
            machines.run(
                    "until curl -s %s:2381/readyz | grep -q 'quoin bootstrap'; do sleep 1; done".formatted(machine));
        }
        follow(step(8).subList(0, 1), ALL);
    }

    private void awaitTheAlertOfALostMember() throws IOException {
        machines.run("""
                until curl -s 127.0.0.1:9090/api/v1/alerts | grep -q 'production/m2:2381 does not answer'; do sleep 1; done
                kill $prometheus
                """);
    }

    /** The row of the table of routine maintenance. */
    private void replaceTheFirstMachine() throws IOException {
        replace(List.of("m1"));
        follow(step(3), List.of("m1"));
        start(List.of("m1"));
        backUp();
    }

    private void loseAllButTheArchiveAndItsKey() throws IOException {
        putAndArchive("before the loss");
        replace(ALL);
        awaitTheAlertOfALostMember();
        machines.run("mv backup.private ~; cd; rm -r quoin-secrets");
        follow(step(2), ALL);
        follow(step(3), ALL);
        assertThatNoEmptyClusterForms();
        machines.run("cd");
        follow(step(8).subList(1, 2), ALL);
        machines.run("cd quoin-secrets");
        restore("before the loss");
    }

    private void replace(List<String> names) throws IOException {
        for (String name : names) {
            machines.run("lose " + name);
            packaged.remove(name);
        }
        for (String name : names) {
            machines.run("boot " + name);
        }
        follow(step(1).subList(0, 2), names);
    }

    /** What follows the export of the snapshot. */
    private void restore(String lastValue) throws IOException {
        List<Guide.Step> blocks = step(8);
        follow(blocks.subList(2, 3), ALL);
        start(ALL);
        backUp();
        assertThat(follow(blocks.subList(3, 4), ALL)).isEqualTo("hello\n");
        assertThat(machines.run(AS_APP + "get /app/last --print-value-only")).isEqualTo(lastValue + "\n");
        assertThat(machines.run(ETCDCTL + "member list").lines())
                .hasSize(3)
                .allMatch(line -> line.matches("\\w+, started, (m\\d), https://\\1:2380, https://\\1:2379, false"));
        assertStrangersAreRefused();
        assertNoClearText();
    }

    /** Where the reader waits a minute, the test waits for the archiver. */
    private void backUp() throws IOException {
        List<Guide.Step> blocks = step(6);
        follow(blocks.subList(0, 1), ALL);
        awaitArchiver();
        assertThat(follow(blocks.subList(1, 2), ALL)).contains("files are intact", "Restored");
    }

    private void putAndArchive(String value) throws IOException {
        machines.run(AS_APP + "put /app/last '" + value + "'");
        awaitArchiver();
    }

    private void awaitArchiver() throws IOException {
        machines.run("""
                metric() { curl -s $1/metrics | awk -v name=$2 '$1 == name {printf "%%.0f", $2}'; }
                revision=$(%s get /app/ -w fields | awk '$1 ~ /^.Revision/ {print $3}')
                until [ "$(metric m1:2382 quoin_archiver_revision)" = "$revision" ]; do
                  on m1 'systemctl is-active quoin-archiver >/dev/null || ! cat /var/log/quoin-archiver.log'
                  sleep 1
                done
                """.formatted(ETCDCTL));
    }

    private List<Guide.Step> step(int number) {
        return page.section("## " + number + ". ").steps();
    }

    /** Runs blocks, and returns what they printed. "Each machine" means the given ones. */
    private String follow(List<Guide.Step> blocks, List<String> names) throws IOException {
        StringBuilder printed = new StringBuilder();
        for (Guide.Step block : blocks) {
            String place = block.commands().lines().findFirst().orElseThrow();
            if (place.equals("# On the workstation")) {
                printed.append(machines.run(block.commands()));
            } else {
                for (String name : names.stream().filter(n -> isAt(n, place)).toList()) {
                    printed.append(machines.on(name, block.commands()));
                }
            }
            done.add(block);
        }
        return printed.toString();
    }

    private boolean isAt(String machine, String place) {
        return switch (place) {
            case "# On each machine" -> true;
            case "# On each machine with the package" -> packaged.contains(machine);
            case "# On each machine with the tarball" -> !packaged.contains(machine);
            case "# On m1" -> machine.equals("m1");
            default -> throw new AssertionError("a block does not say where it runs: " + place);
        };
    }
}
