package dev.quoin.launcher.framework;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import java.util.Dictionary;
import java.util.Map;
import java.util.TreeMap;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** Writes configurations to Config Admin, by reflection, because its interface is loaded inside the framework. */
public final class ConfigurationWriter {
    private static final String SERVICE = "org.osgi.service.cm.ConfigurationAdmin";
    private static final String CONFIGURATION = "org.osgi.service.cm.Configuration";
    /** Any bundle may receive the configuration. */
    private static final String ANY_LOCATION = "?";

    /** Components read these PIDs with a suffix, once they are checked. The launcher has checked its flags already. */
    private static final String CHECKED = "dev\\.quoin\\.(member|endpoint|proxy\\.\\w+)";

    private static final String EFFECTIVE = ".effective";

    private final BundleContext context;

    public ConfigurationWriter(BundleContext context) {
        this.context = context;
    }

    public void write(Map<String, Map<String, Object>> configurations) throws Refusal {
        Object admin = NamedService.find(context, SERVICE)
                .<Object>map(context::getService)
                .orElseThrow(() -> new Refusal(Form.FATAL, "no Config Admin among the features"));
        try {
            ClassLoader loader = admin.getClass().getClassLoader();
            Class<?> adminType = Class.forName(SERVICE, false, loader);
            Class<?> configurationType = Class.forName(CONFIGURATION, false, loader);
            Map<String, Map<String, Object>> all = new TreeMap<>(configurations);
            configurations.forEach((pid, properties) -> {
                if (pid.matches(CHECKED)) {
                    all.put(pid + EFFECTIVE, properties);
                }
            });
            for (Map.Entry<String, Map<String, Object>> entry : all.entrySet()) {
                String[] pid = entry.getKey().split("~", 2);
                Object configuration = pid.length == 1
                        ? adminType
                                .getMethod("getConfiguration", String.class, String.class)
                                .invoke(admin, pid[0], ANY_LOCATION)
                        : adminType
                                .getMethod("getFactoryConfiguration", String.class, String.class, String.class)
                                .invoke(admin, pid[0], pid[1], ANY_LOCATION);
                configurationType
                        .getMethod("update", Dictionary.class)
                        .invoke(configuration, FrameworkUtil.asDictionary(entry.getValue()));
            }
        } catch (ReflectiveOperationException e) {
            throw new Refusal(Form.FATAL, "configuration is not taken: " + e);
        }
    }
}
