package dev.quoin.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Setting;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;

/** {@link Configurations}, on a Config Admin that is a map. */
final class DeployedConfigurationsTest {
    private final Map<String, Dictionary<?, ?>> stored = new HashMap<>();
    private final List<ConfigurationListener> listeners = new ArrayList<>();
    private final Configurations configurations = new Configurations(admin(), context(), new Services(() -> false));
    private final Map<String, String> frameworkProperties = new HashMap<>();
    private @Nullable SecretDelivery delivery;

    @Test
    void aLocalConfigurationGivesWayAndReturnsWhenTheDeployedOneIsRemoved() throws DeployException {
        stored.put("local", FrameworkUtil.asDictionary(Map.of("own", "1")));
        List<String> pids = List.of("local", "new");
        for (String value : List.of("first", "second")) {
            Map<String, Setting> properties = Map.of("rule", new Setting(Setting.Kind.TEXT, List.of(value)));
            configurations.write(
                    new Content(List.of(), Map.of("local", properties, "new", properties), List.of(), ""), pids);
            assertThat(stored.get("local").get("rule")).isEqualTo(value);
            assertThat(stored.get("local").get("own")).isNull();
        }

        configurations.write(Content.EMPTY, pids);

        assertThat(stored).containsOnlyKeys("local");
        assertThat(FrameworkUtil.asMap(stored.get("local"))).isEqualTo(Map.of("own", "1"));
    }

    @Test
    void aHostStoresNoSecretAndOnlyADeliveryHasIt(@TempDir Path directory) throws Exception {
        Content content = withSecret(directory);
        configurations.write(content, List.of("app"));

        assertThat(FrameworkUtil.asMap(stored.get("app")).keySet())
                .isEqualTo(Set.of(".quoin.deploy", SecretDelivery.CONDITION));
        assertThat(delivered(reference()))
                .containsEntry("key", "first")
                .containsEntry("user", "me")
                .doesNotContainKey(SecretDelivery.CONDITION);
        assertThat(delivered(null)).doesNotContainKeys("key", "user");
        assertThat(configurations.differing(content)).isEmpty();

        Files.writeString(directory.resolve("key"), "second");
        assertThat(configurations.differing(content)).containsExactly("app");
        configurations.write(content, List.of("app"));
        assertThat(delivered(reference())).containsEntry("key", "second");

        // The bundle starts again.
        delivery = null;
        assertThat(configurations.differing(content)).containsExactly("app");
        assertThat(delivered(reference()))
                .containsEntry(SecretDelivery.CONDITION, SecretDelivery.UNMET)
                .doesNotContainKeys("key", "user");
    }

    @Test
    void theLauncherGetsTheSecretItselfAndAHostReplacesOneThatIsStored(@TempDir Path directory) throws Exception {
        Content content = withSecret(directory);
        frameworkProperties.put("quoin.bundles", directory.toString());
        configurations.write(content, List.of("app"));
        assertThat(stored.get("app").get("key")).isEqualTo("first");
        assertThat(configurations.differing(content)).isEmpty();
        assertThat(delivery).isNull();

        frameworkProperties.clear();
        assertThat(configurations.differing(content)).containsExactly("app");
        configurations.write(content, List.of("app"));
        assertThat(stored).containsOnlyKeys("app");
        assertThat(stored.get("app").get("key")).isNull();
    }

    @Test
    void aSecretEndsWithItsLastLineThatIsNotBlank(@TempDir Path directory) throws Exception {
        Content content = withSecret(directory);
        for (String end : List.of("", "\r", "\r\n", "\n\n", "\n  \n")) {
            Files.writeString(directory.resolve("key"), "a\nä " + end, StandardCharsets.UTF_16);
            configurations.write(content, List.of("app"));
            assertThat(delivered(reference())).containsEntry("key", "a\nä ");
        }
    }

    private static Content withSecret(Path directory) throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "first");
        Map<String, Setting> properties = Map.of(
                "key", new Setting(Setting.Kind.FILE, List.of(key.toString())),
                "user", new Setting(Setting.Kind.TEXT, List.of("me")));
        return new Content(List.of(), Map.of("app", properties), List.of(), "");
    }

    private Map<String, Object> delivered(@Nullable ServiceReference<?> receiver) {
        Map<String, Object> properties = new HashMap<>(Map.of("service.pid", "app"));
        FrameworkUtil.asMap(stored.get("app")).forEach((key, value) -> properties.put((String) key, value));
        SecretDelivery.of(context()).modifyConfiguration(receiver, FrameworkUtil.asDictionary(properties));
        return properties;
    }

    private static ServiceReference<?> reference() {
        return stub(ServiceReference.class, (proxy, method, arguments) -> null);
    }

    private ConfigurationAdmin admin() {
        return stub(
                ConfigurationAdmin.class,
                (proxy, method, arguments) -> method.getName().equals("getConfiguration")
                        ? configuration((String) arguments[0])
                        : stored.keySet().stream()
                                .filter(pid -> arguments[0].equals("(service.pid=" + pid + ")"))
                                .map(this::configuration)
                                .toArray(Configuration[]::new));
    }

    private Configuration configuration(String pid) {
        return stub(Configuration.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "getProperties" -> stored.get(pid);
            case "update" -> stored.put(pid, (Dictionary<?, ?>) arguments[0]);
            case "delete" -> {
                listeners.forEach(listener -> listener.configurationEvent(deletionOf(pid)));
                yield stored.remove(pid);
            }
            default -> throw new AssertionError(method);
        });
    }

    @SuppressWarnings("unchecked") // Nobody uses the reference.
    private static ConfigurationEvent deletionOf(String pid) {
        return new ConfigurationEvent(
                stub(ServiceReference.class, (proxy, method, arguments) -> null),
                ConfigurationEvent.CM_DELETED,
                null,
                pid);
    }

    private BundleContext context() {
        return stub(BundleContext.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "getProperty" -> frameworkProperties.get(arguments[0]);
            case "getServiceReference" -> delivery == null ? null : reference();
            case "getService" -> delivery;
            case "ungetService" -> true;
            case "registerService" -> register(arguments[1]);
            default -> throw new AssertionError(method);
        });
    }

    private ServiceRegistration<?> register(Object service) {
        if (service instanceof ConfigurationListener listener) {
            listeners.add(listener);
        } else {
            delivery = (SecretDelivery) service;
        }
        return stub(ServiceRegistration.class, (registration, unregister, none) -> listeners.remove(service));
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
