package dev.quoin.lib.log;

import java.io.IOException;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.LoggerFactory;

/**
 * In a framework its properties count before the system's, so that several frameworks in one process log apart. The bundle
 * is started before anything that logs, and stopped after it: then the queued lines are written and the files are closed.
 */
public final class LogActivator implements BundleActivator {
    private static final List<String> NAMES = List.of(
            LogSettings.LEVEL, LogSettings.FORM, LogSettings.OUTPUTS, LogSettings.ROTATION, LogSettings.LOGGER_LEVELS);

    private static volatile boolean stopped;

    @Override
    public void start(BundleContext context) throws IOException, InvalidSyntaxException {
        useHostLog(context);
        Properties given = new Properties();
        for (String name : NAMES) {
            String value = context.getProperty(name);
            if (value != null) {
                given.setProperty(name, value);
            }
        }
        AmbientProperties.use(given);
        if (LoggerFactory.getILoggerFactory() instanceof EtcdLogProvider provider) {
            if (stopped) {
                provider.reopen();
            }
            provider.stopWaiting();
        }
        stopped = false;
        OsgiLog.register(context);
    }

    @SuppressWarnings("unchecked") // the service property stands for the type arguments
    private static void useHostLog(BundleContext context) throws InvalidSyntaxException {
        for (ServiceReference<?> reference :
                context.getServiceReferences(Function.class, "(" + HostLog.SERVICE_PROPERTY + "=*)")) {
            HostLog.use((Function<String, System.Logger>) context.getService(reference));
        }
    }

    @Override
    public void stop(BundleContext context) {
        stopped = true;
        if (LoggerFactory.getILoggerFactory() instanceof EtcdLogProvider provider) {
            provider.close();
        }
    }
}
