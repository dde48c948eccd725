package dev.quoin.launcher.framework;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Keeps Config Admin's configurations on the heap. They hold passwords, and the launcher writes them anew at each start, so none
 * goes to a file. Config Admin's own store in memory would lose them when that bundle restarts, as it does in a refresh.
 *
 * <p>This is a {@code PersistenceManager} by reflection, because that interface is loaded inside the framework.
 */
public final class HeapConfigurations implements SynchronousBundleListener {
    /** The framework property that selects Config Admin's store by its name. */
    public static final String PROPERTY = "felix.cm.pm";

    public static final String NAME = "quoin";

    static final String CONFIG_ADMIN = "org.apache.felix.configadmin";

    private static final String SERVICE = "org.apache.felix.cm.PersistenceManager";

    private final Map<Object, Map<?, ?>> stored = new ConcurrentHashMap<>();

    /** Registers the store for Config Admin, and so until that stops. */
    @Override
    public void bundleChanged(BundleEvent event) {
        Bundle bundle = event.getBundle();
        if (event.getType() != BundleEvent.STARTING || !CONFIG_ADMIN.equals(bundle.getSymbolicName())) {
            return;
        }
        try {
            Class<?> type = bundle.loadClass(SERVICE);
            Object service = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::invoke);
            bundle.getBundleContext()
                    .registerService(SERVICE, service, FrameworkUtil.asDictionary(Map.of("name", NAME)));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(CONFIG_ADMIN + " has no " + SERVICE, e);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A service is equal only to itself.
    private @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws IOException {
        return switch (method.getName()) {
            case "exists" -> stored.containsKey(arguments[0]);
            case "load" -> load(arguments[0]);
            case "getDictionaries" -> {
                List<Dictionary<?, ?>> all = stored.values().stream()
                        .<Dictionary<?, ?>>map(HeapConfigurations::copy)
                        .toList();
                yield Collections.enumeration(all);
            }
            case "store" ->
                stored.put(arguments[0], new HashMap<>(FrameworkUtil.asMap((Dictionary<?, ?>) arguments[1])));
            case "delete" -> stored.remove(arguments[0]);
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> NAME;
            default -> throw new UnsupportedOperationException(method.toString());
        };
    }

    private Dictionary<?, ?> load(Object pid) throws IOException {
        Map<?, ?> properties = stored.get(pid);
        if (properties == null) {
            throw new IOException("there is no configuration " + pid);
        }
        return copy(properties);
    }

    private static Dictionary<?, ?> copy(Map<?, ?> properties) {
        return FrameworkUtil.asDictionary(new HashMap<>(properties));
    }
}
