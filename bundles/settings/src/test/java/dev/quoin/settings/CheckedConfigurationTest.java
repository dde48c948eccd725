package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.FrameworkUtil;

final class CheckedConfigurationTest {
    private static final Schema SCHEMA = new Schema();

    private static CheckedConfiguration check(String pid, Map<String, Object> given) {
        return new CheckedConfiguration(
                SCHEMA, "dev.quoin." + pid, ContainerKeys.without(FrameworkUtil.asDictionary(given)));
    }

    @Test
    void aListOfMembersGivesTheDefaultsThatItGivesToFlags() {
        CheckedConfiguration checked = check("member", Map.of("name", "a", "members", "a=http://a.test:2380"));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values())
                .doesNotContainKey("auto-compaction-retention")
                .containsEntry("advertise-client-urls", new String[] {"http://a.test:2379"});
        assertThat(check("member", Map.of("members", "a=http://a.test:2380")).errors())
                .singleElement()
                .asString()
                .contains("lists only a");
    }

    @Test
    void aCommentAfterATextIsKeptWithAWarning() {
        CheckedConfiguration checked = check("member", Map.of("data-dir", "/data # fast disk", "wal-dir", "/wal#1"));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values()).containsEntry("data-dir", "/data # fast disk");
        assertThat(checked.warnings()).singleElement().asString().startsWith("data-dir: a # is part of the value");
    }

    @Test
    void anElementOfAListDoesNotAbsorbItsNeighbour() {
        assertThat(check(
                                "member",
                                Map.of(
                                        "required-filters",
                                        "a b,\u00a0c",
                                        "initial-cluster",
                                        "a=http://a:1, b=http://b:1"))
                        .values())
                .containsEntry("required-filters", new String[] {"a", "b", "c"})
                .containsEntry("initial-cluster", "a=http://a:1,b=http://b:1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member        | backend-batch-interval    | 100ms      | 100
            member        | backend-batch-interval    | 100        | 100
            member        | scrub-interval            | 1h30m      | 5400000
            member        | heartbeat-interval        | 0.15s      | 150
            member        | snapshot-count            | '010 '     | 10
            member        | quota-backend-bytes       | 0x4000_0000| 1073741824
            member        | quota-backend-bytes       | -1         | -1
            member        | pre-vote                  | 1          | true
            member        | pre-vote                  | tRue       | true
            member        | auto-compaction-retention | 1.5h       | 5400000ms
            endpoint      | grpc-keepalive-timeout    | 5s         | 5000
            mvcc          | recent-values-mib         | 0x10       | 16
            log           | log-level                 | DEBUG      | debug
            proxy.gateway | retry-delay               | 1m         | 60000
            proxy.grpc    | dial-keepalive-time       | 10s        | 10000
            proxy.v2      | proxy-dial-timeout        | 2s         | 2000
            """)
    void takesTheSpellingsOfFlagsAndOfOlderFiles(String pid, String key, String text, String read) {
        CheckedConfiguration checked = check(pid, Map.of(key, text));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values().get(key)).hasToString(read);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            member        | backend-batch-interval    | fast                   | a duration such as 100ms
            member        | quota-backend-bytes       | 8GB                    | a whole number
            member        | max-wals                  | -1                     | at least 0
            member        | pre-vote                  | yes                    | true or false
            member        | initial-cluster-state     | old                    | one of new, existing
            member        | election-timeout          | 200                    | at least as 5 times
            member        | auto-compaction-retention | often                  | invalid duration
            member        | auto-compaction-mode      | daily                  | unknown auto-compaction-mode
            member        | feature-gates             | Nothing=true           | unrecognized feature gate
            member        | quota-backend-byte        | 1                      | did you mean quota-backend-bytes?
            member        | heartbeat.interval        | 1                      | did you mean heartbeat-interval?
            member        | ETCD_DATA_DIR             | d                      | did you mean data-dir?
            member        | required-filters          | first # note           | put the comment on a line
            member        | colour                    | blue                   | unknown key
            member        | listen-client-urls        | http://localhost:1     | belongs in dev.quoin.endpoint
            member        | config-file               | etcd.yaml              | only bin/etcd
            endpoint      | listen-client-urls        | localhost:1            | URL scheme
            endpoint      | listen-client-urls        | http://example.com:1   | expected IP
            endpoint      | listen-client-urls        | https://localhost:1    | needs cert-file
            endpoint      | peer-trusted-ca-file      | /no/such/ca.pem        | cannot read
            endpoint      | tls-min-version           | 1.2                    | unexpected TLS version
            mvcc          | recent-values-mib         | 1                      | expected 2 to 1024
            log           | log-level                 | loud                   | one of debug
            proxy.gateway | retry-delay               | 1 minute               | a duration
            proxy.grpc    | namespaces                | a/                     | did you mean namespace?
            proxy.v2      | proxy                     | yes                    | one of off
            """)
    void namesTheKeyAndWhatIsWrong(String pid, String key, String text, String reason) {
        assertThat(check(pid, Map.of(key, text)).errors())
                .singleElement()
                .asString()
                .startsWith(key + ": ")
                .contains(reason);
    }

    @Test
    void takesEveryFlagsDefaultAsBinEtcdSpellsIt() {
        for (Map.Entry<String, String> place :
                Map.of("m", "member", "e", "endpoint").entrySet()) {
            Map<String, Object> given = new HashMap<>();
            for (Flag flag : SCHEMA.table().all()) {
                if (flag.places().containsKey(place.getKey())) {
                    given.put(flag.name(), flag.defaultAt(Level.DEFAULT));
                }
            }
            assertThat(given).hasSizeGreaterThan(30);
            assertThat(check(place.getValue(), given).errors()).isEmpty();
        }
    }

    @Test
    void listsMayBeTextArraysOrCollections() {
        for (Object list :
                List.of("b:1 , a:1,", new String[] {"b:1", "a:1"}, new String[] {"b:1,a:1"}, List.of("b:1", "a:1"))) {
            assertThat(check("proxy.grpc", Map.of("endpoints", list)).values().get("endpoints"))
                    .isEqualTo(new String[] {"b:1", "a:1"});
        }
    }

    @Test
    void anEmptyNumberIsUnsetAndAnEmptyListIsEmpty() {
        assertThat(check("member", Map.of("snapshot-count", "", "pre-vote", " "))
                        .values())
                .isEmpty();
        assertThat(check("endpoint", Map.of("listen-peer-urls", "")).values().get("listen-peer-urls"))
                .isEqualTo(new String[0]);
    }

    @Test
    void anOlderNameCountsUnlessTheNewerIsGiven() {
        assertThat(check("member", Map.of("experimental-corrupt-check-time", "1s"))
                        .values())
                .isEqualTo(Map.of("corrupt-check-time", 1000L));
        assertThat(check("member", Map.of("experimental-corrupt-check-time", "1s", "corrupt-check-time", "2s"))
                        .values())
                .isEqualTo(Map.of("corrupt-check-time", 2000L));
    }

    @Test
    void keysOfTheContainerAreNotUnknownAndOnlyThoseForComponentsArePassedOn() {
        CheckedConfiguration checked = check(
                "member",
                Map.of(
                        "service.pid",
                        "dev.quoin.member",
                        "felix.fileinstall.filename",
                        "file:/etc/dev.quoin.member.cfg",
                        "org.apache.karaf.features.configKey",
                        "x",
                        ":org.apache.felix.configadmin.revision:",
                        3L,
                        "com.example.journal.size",
                        "1",
                        Character.toString(0xFEFF) + "#",
                        "a comment after a byte order mark",
                        "Meters.target",
                        "(a=b)"));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values()).containsOnlyKeys("Meters.target");
    }

    @Test
    void aByteOrderMarkAndLetterCaseDoNotChangeAKey() {
        CheckedConfiguration checked = check(
                "member", Map.of("\u00EF\u00BB\u00BFquota-backend-bytes", "7", "\uFEFFname", "a", "Max-Wals", "3"));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values()).isEqualTo(Map.of("quota-backend-bytes", 7L, "name", "a", "max-wals", 3L));
        assertThat(check("member", Map.of("\0n\0a\0m\0e", "a")).errors())
                .singleElement()
                .asString()
                .contains("save it as UTF-8");
    }

    @Test
    void aTrailingSpaceIsDroppedFromADurationAndNamedInAPath() {
        CheckedConfiguration checked = check("member", Map.of("auto-compaction-retention", "1h ", "data-dir", "/a "));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.values())
                .containsEntry("auto-compaction-retention", "1h")
                .containsEntry("data-dir", "/a ");
        assertThat(checked.warnings()).singleElement().asString().startsWith("data-dir: the space");
    }

    @Test
    void aFlagWithoutEffectIsOnlyAWarning() {
        CheckedConfiguration checked = check("member", Map.of("memory-mlock", "true"));

        assertThat(checked.errors()).isEmpty();
        assertThat(checked.warnings()).containsExactly("memory-mlock: has no effect in Quoin");
    }

    @Test
    void withErrorsPassesOnWhatComponentsCanRead() {
        Map<String, Object> given = Map.of(
                "advertise-client-urls", "http://localhost:2379/",
                "max-wals", "-1",
                "backend-batch-interval", "fast",
                "colour", "blue");

        assertThat(check("member", given).values())
                .isEqualTo(Map.of("advertise-client-urls", "http://localhost:2379/", "max-wals", "-1"));
    }

    @Property(tries = 300, seed = "48")
    void anyTextGivesShortSingleLinesAndNumbersThatComponentsCanRead(
            @ForAll @IntRange(max = 1000) int choice, @ForAll String name, @ForAll String text) {
        String pid = Schema.PIDS.get(choice % Schema.PIDS.size());
        List<Map.Entry<String, Key>> keys = List.copyOf(SCHEMA.keys(pid).entrySet());
        Map.Entry<String, Key> key = keys.get(choice % keys.size());

        CheckedConfiguration checked =
                new CheckedConfiguration(SCHEMA, pid, Map.of(key.getKey(), text, "x" + name, ""));

        assertThat(checked.errors())
                .isNotEmpty()
                .allMatch(error -> error.length() < 500 && error.lines().count() == 1);
        Object value = checked.values().get(key.getValue().property());
        if (value != null && key.getValue().kind() == Kind.DURATION) {
            assertThat(value.toString()).matches("[+-]?\\d+");
        }
    }
}
