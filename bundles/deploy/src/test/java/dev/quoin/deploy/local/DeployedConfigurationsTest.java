package dev.quoin.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Setting;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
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
        return stub(BundleContext.class, (proxy, registerService, arguments) -> {
            ConfigurationListener listener = (ConfigurationListener) arguments[1];
            listeners.add(listener);
            return stub(ServiceRegistration.class, (registration, unregister, none) -> listeners.remove(listener));
        });
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
