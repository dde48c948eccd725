package dev.quoin.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.rpc.mvccpb.KeyValue;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;

/** From the key {@code app} to a Config Admin in memory, and to the report. */
final class LocalConfigurationsTest {
    private static final String FORCE = ", ':configurator:policy': 'force'";

    @TempDir
    Path directory;

    private final Map<String, Map<String, Object>> stored = new HashMap<>();
    private int updates;
    private long revision;
    private Report report;
    private LocalConfigurations local;
    private Synchronizer synchronizer;

    @BeforeEach
    void restart() {
        StateFile state = StateFile.read(directory.resolve("state"), "/c/");
        report = new Report("/c/");
        local = new LocalConfigurations(admin(), state, report);
        synchronizer = new Synchronizer(Keys.of("/c/"), new PidRules(null), state, report, local::replaceAll);
        synchronizer.restore();
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private ConfigurationAdmin admin() {
        return fake(
                ConfigurationAdmin.class,
                (admin, method, arguments) -> method.getName().equals("getConfiguration")
                        ? configuration((String) arguments[0])
                        : stored.keySet().stream()
                                .filter(pid ->
                                        stored.get(pid).containsKey(((String) arguments[0]).replaceAll("[(=*)]", "")))
                                .map(this::configuration)
                                .toArray(Configuration[]::new));
    }

    private Configuration configuration(String pid) {
        return fake(Configuration.class, (configuration, method, arguments) -> switch (method.getName()) {
            case "getPid" -> pid;
            case "getProperties" -> stored.containsKey(pid) ? FrameworkUtil.asDictionary(stored.get(pid)) : null;
            case "delete" -> stored.remove(pid);
            case "update" -> {
                Dictionary<?, ?> given = (Dictionary<?, ?>) arguments[0];
                Map<String, Object> properties = new HashMap<>(Map.of("service.pid", pid));
                Collections.list(given.keys()).forEach(name -> properties.put((String) name, given.get(name)));
                updates++;
                yield stored.put(pid, properties);
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private KeyValue entry(String pid, String members) {
        return KeyValue.newBuilder()
                .setKey(Keys.of("/c/" + pid))
                .setValue(Keys.of("{" + members.replace('\'', '"') + "}"))
                .setModRevision(++revision)
                .build();
    }

    private void put(String members) {
        synchronizer.update(List.of(entry("app", members)));
    }

    @SuppressWarnings("unchecked") // the event only holds the reference
    private void changedLocally() {
        local.configurationEvent(new ConfigurationEvent(
                fake(ServiceReference.class, (reference, method, arguments) -> null),
                ConfigurationEvent.CM_UPDATED,
                null,
                "app"));
    }

    /** As Karaf's config:property-set, which keeps the other properties. */
    private void edit(String name, Object value) {
        stored.get("app").put(name, value);
        changedLocally();
    }

    /** As File Install, which replaces them. */
    private void loadFile(long port) {
        stored.put("app", new HashMap<>(Map.of("service.pid", "app", "port", port)));
        changedLocally();
    }

    private Object port() {
        return stored.get("app").get("port");
    }

    private JsonObject json() {
        return Json.createReader(new StringReader(report.json("f"))).readObject();
    }

    private String reported() {
        JsonObject row = json().getJsonArray("configurations").getJsonObject(0);
        return row.getString("state") + " " + row.getInt("revision") + " of " + row.getInt("seen");
    }

    @Test
    void anEditOutlastsANewValueARestartAndTheKey() {
        put("'port': 1");
        assertThat(reported()).isEqualTo("applied 1 of 1");
        edit("port", 7L);
        assertThat(reported()).isEqualTo("local 0 of 1");
        put("'port': 2");
        restart();
        put("'port': 2");
        synchronizer.update(List.of());
        restart();
        synchronizer.update(List.of());
        assertThat(port()).isEqualTo(7L);
    }

    @Test
    void aConfigurationThatWasSavedToAFileIsLocal() {
        put("'port': 1");
        edit("felix.fileinstall.filename", "file:/etc/app.cfg");
        synchronizer.update(List.of());
        assertThat(port()).isEqualTo(1L);
    }

    @Test
    void anUneditedConfigurationIsWrittenOnceAndDeletedWithItsKey() {
        put("'port': 1, 'hosts': ['a'], 'ids:Collection<Long>': [1], 'service.pid': 'other'");
        stored.get("app").put("service.pid", "app");
        changedLocally();
        restart();
        assertThat(updates).isOne();
        synchronizer.update(List.of());
        assertThat(stored).isEmpty();
    }

    @Test
    void aValueThatChangesOnlyItsTypeIsApplied() {
        put("'port:Integer': 1");
        put("'port:Integer[]': [1]");
        assertThat(port()).isEqualTo(new Integer[] {1});
        put("'port:int[]': [1]");
        assertThat(port()).isInstanceOf(int[].class);
        put("'port:Collection<Integer>': [1]");
        assertThat(port()).isEqualTo(List.of(1));
        changedLocally();
        put("'port:Collection<Integer>': [1] /* the same */");
        assertThat(updates).isEqualTo(4);
    }

    @Test
    void theClustersValueReturnsWhenTheLocalOneIsDeleted() {
        loadFile(7);
        put("'port': 1");
        assertThat(port()).isEqualTo(7L);
        stored.remove("app");
        changedLocally();
        assertThat(port()).isEqualTo(1L);
        assertThat(reported()).isEqualTo("applied 1 of 1");
    }

    @Test
    void forceReplacesTheSameFileAtEachStartButNoLaterChange() {
        loadFile(7);
        put("'port': 1" + FORCE);
        assertThat(port()).isEqualTo(1L);
        restart();
        loadFile(7);
        assertThat(port()).isEqualTo(1L);
        edit("port", 7L);
        restart();
        put("'port': 1" + FORCE);
        assertThat(port()).isEqualTo(7L);
        loadFile(9);
        restart();
        assertThat(port()).isEqualTo(9L);
        put("'port': 2" + FORCE);
        assertThat(port()).isEqualTo(2L);
    }

    @Test
    void whatAnEarlierReleaseWroteIsTheClustersOnlyIfItIsUnchanged() throws IOException {
        Files.writeString(directory.resolve("state"), "/c/app={\"port\"\\: 1}\n/c/edited={\"port\"\\: 1}\n");
        stored.put("app", new HashMap<>(Map.of("service.pid", "app", "port", 1L, ".quoin.config", "true")));
        stored.put("edited", new HashMap<>(Map.of("service.pid", "edited", "port", 7L, ".quoin.config", "true")));
        restart();
        synchronizer.update(List.of());
        assertThat(stored).containsOnlyKeys("edited");
        assertThat(stored.get("edited")).containsEntry("port", 7L);
    }

    @Test
    void aRefusalNamesTheRevisionInEffectAlsoAfterARestartAndNoValue() {
        put("'port': 1");
        restart();
        put("'port:Integer': 'secret'");
        assertThat(reported()).isEqualTo("refused 1 of 2");
        assertThat(report.json("f")).contains("port:Integer").doesNotContain("secret");
    }

    @Test
    void aReportThatIsTooLargeKeepsTheRefusals() {
        List<KeyValue> entries = new ArrayList<>(IntStream.range(0, 1200)
                .mapToObj(i -> entry("p".repeat(190) + i, ""))
                .toList());
        entries.add(entry("z/", ""));
        synchronizer.update(entries);
        assertThat(reported()).isEqualTo("refused 0 of 1201");
        assertThat(json().getInt("omitted"))
                .isPositive()
                .isEqualTo(1201 - json().getJsonArray("configurations").size());
    }

    @Test
    void theDigestIsAStoredFormatThatIgnoresWhatConfigAdminChanges() {
        assertThat(Digests.of(Map.of("A", List.of(1), "b", "x", "service.factoryPid", "f")))
                .isEqualTo(Digests.of(Map.of("a", Set.of(1), "b", "x")))
                .isEqualTo(Digests.of("1:a,9:Integer 1;1:b,8:String x;"))
                .isNotEqualTo(Digests.of(Map.of("a", List.of(1L), "b", "x")));
    }

    @Test
    void noKeyTakesThePlaceOfADeployedConfiguration() {
        synchronizer.update(List.of(entry("app|early", "'port': 1")));
        stored.put("app", new HashMap<>(Map.of("service.pid", "app", "port", 7L, ".quoin.deploy", "[port]")));
        changedLocally();
        assertThat(stored).containsOnlyKeys("app");

        synchronizer.update(
                List.of(entry("app", "'port': 2" + FORCE), entry("app|late", "'port': 3"), entry("apple", "")));
        assertThat(stored).containsOnlyKeys("app", "apple");
        assertThat(port()).isEqualTo(7L);

        stored.remove("app");
        changedLocally();
        assertThat(stored).containsOnlyKeys("app", "app|late", "apple");
    }

    @Test
    void aDeployedFactoryMayHaveFurtherInstances() {
        DeployedPids deployed = new DeployedPids(Set.of("single", "factory~a"));
        assertThat(List.of("single~x", "factory", "factory~a", "factory|bundle~b"))
                .allMatch(deployed::outrank);
        assertThat(deployed.outrank("factory~b")).isFalse();
    }
}
