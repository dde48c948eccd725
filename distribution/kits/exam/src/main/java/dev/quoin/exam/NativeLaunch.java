package dev.quoin.exam;

import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.frameworkStartLevel;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;
import static org.ops4j.pax.exam.CoreOptions.systemProperty;
import static org.ops4j.pax.exam.CoreOptions.url;

import dev.quoin.exam.Distribution.Jar;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.TestContainerException;
import org.ops4j.pax.exam.nat.internal.NativeTestContainer;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/** Felix or Equinox in this JVM. As with {@code bin/etcd}, SCR starts first, then come the configurations, then Quoin. */
final class NativeLaunch implements Launch {
    private static final int FIRST_LEVEL_OF_QUOIN = 10;
    private static final int LAST_LEVEL = 100;
    private static final String CONFIG_ADMIN = "org.osgi.service.cm.ConfigurationAdmin";
    /** Netty's flight recorder events would keep the class loaders of every framework. */
    private static final String NETTY_EVENTS = "io.netty.jfr.enabled";

    private final QuoinOption quoin;
    private final Path data;
    private final List<Jar> jars;

    /** Equinox leaves its own with the thread that starts it. */
    private final @Nullable ClassLoader contextLoader = Thread.currentThread().getContextClassLoader();

    NativeLaunch(QuoinOption quoin, Path data) {
        this.quoin = quoin;
        this.data = data;
        this.jars = quoin.distribution().bundles(quoin.chosenFeatures());
    }

    @Override
    public List<Option> options() {
        List<Option> options = new ArrayList<>(List.of(
                systemPackages("sun.misc", "sun.nio.ch"),
                frameworkProperty(QuoinOption.CLIENT_URL)
                        .value(quoin.clientUrl().toString()),
                frameworkProperty("felix.resolver.parallelism").value("1"),
                frameworkProperty("ds.loglevel").value("warn"),
                systemProperty("org.ops4j.pax.logging.DefaultServiceLog.level").value("WARN")));
        jars.forEach(jar -> options.add(
                url(location(jar)).startLevel(jar.startLevel()).start(jar.startLevel() < FIRST_LEVEL_OF_QUOIN)));
        return options;
    }

    private static String location(Jar jar) {
        return "reference:" + jar.file().toUri();
    }

    @Override
    public TestContainer create(ExamSystem system) throws IOException, ReflectiveOperationException {
        System.getProperties().putIfAbsent(NETTY_EVENTS, "false");
        // Last, because Pax Exam's own start level is below Quoin's.
        return new NativeTestContainer(
                system.fork(new Option[] {frameworkStartLevel(LAST_LEVEL)}),
                quoin.containerType() == ContainerType.EQUINOX
                        ? EquinoxLoader.factory()
                        : new org.apache.felix.framework.FrameworkFactory());
    }

    @Override
    public void started(TestContainer container) throws IOException, BundleException {
        BundleContext context = context(container);
        List<Bundle> own = new ArrayList<>();
        for (Path location : quoin.ownBundles()) {
            try (InputStream in = OwnBundle.open(location)) {
                own.add(context.installBundle(location.toUri().toString(), in));
            }
        }
        if (quoin.isInstallOnly()) {
            return;
        }
        quoin.configurations(data).forEach((pid, settings) -> configure(context, pid, settings));
        for (Jar jar : jars) {
            context.getBundle(location(jar)).start();
        }
        for (Bundle bundle : own) {
            if (bundle.getHeaders().get("Fragment-Host") == null) {
                bundle.start();
            }
        }
    }

    @Override
    public void stopped() {
        Thread.currentThread().setContextClassLoader(contextLoader);
    }

    static BundleContext context(TestContainer container) {
        return ((NativeTestContainer) container).getSystemBundle().getBundleContext();
    }

    /** By reflection: Config Admin's interfaces exist only inside the framework. */
    static void configure(BundleContext context, String pid, Map<String, ?> settings) {
        ServiceReference<?> reference = context.getServiceReference(CONFIG_ADMIN);
        Object admin = context.getService(reference);
        ClassLoader loader = admin.getClass().getClassLoader();
        try {
            Object configuration = Class.forName(CONFIG_ADMIN, false, loader)
                    .getMethod("getConfiguration", String.class, String.class)
                    .invoke(admin, pid, "?");
            Class.forName("org.osgi.service.cm.Configuration", false, loader)
                    .getMethod("update", Dictionary.class)
                    .invoke(configuration, FrameworkUtil.asDictionary(new LinkedHashMap<>(settings)));
        } catch (ReflectiveOperationException e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new TestContainerException("cannot configure " + pid + ": " + cause, e);
        }
    }
}
