package dev.quoin.lib.log;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.log.FormatterLogger;
import org.osgi.service.log.LogService;
import org.osgi.service.log.Logger;
import org.osgi.service.log.LoggerConsumer;
import org.osgi.service.log.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * The OSGi Log Service on top of slf4j, for SCR and Config Admin, which would print to standard error without one. A line's caller
 * is the bundle that uses the service. Debug and trace lines are dropped: SCR's hold configurations, with their secrets.
 *
 * <p>The interfaces have some fifty methods that differ only in their overloads, so one dynamic proxy implements them all.
 */
final class OsgiLog implements InvocationHandler {
    /** By the numbers of {@link LogService#log}, from 0 for audit. */
    private static final String[] LEVELS = {"audit", "error", "warn", "info"};

    private final org.slf4j.Logger out;
    private final RepeatedLines repeats;
    private final boolean printf;

    private OsgiLog(org.slf4j.Logger out, RepeatedLines repeats, boolean printf) {
        this.out = out;
        this.repeats = repeats;
        this.printf = printf;
    }

    /** The framework unregisters the service when the bundle stops. */
    static void register(BundleContext context) {
        ServiceFactory<Object> factory = new ServiceFactory<>() {
            @Override
            public Object getService(Bundle user, ServiceRegistration<Object> registration) {
                return service(org.slf4j.LoggerFactory.getLogger(String.valueOf(user.getSymbolicName())));
            }

            @Override
            public void ungetService(Bundle user, ServiceRegistration<Object> registration, Object service) {}
        };
        context.registerService(
                new String[] {LogService.class.getName(), LoggerFactory.class.getName()}, factory, null);
    }

    static LogService service(org.slf4j.Logger out) {
        return (LogService) new OsgiLog(out, new RepeatedLines(System::nanoTime), false).proxy();
    }

    private Object proxy() {
        return Proxy.newProxyInstance(
                OsgiLog.class.getClassLoader(), new Class<?>[] {LogService.class, FormatterLogger.class}, this);
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given) throws Exception {
        @Nullable Object[] arguments = given == null ? new Object[0] : given;
        return switch (method.getName()) {
            case "isTraceEnabled", "isDebugEnabled" -> false;
            case "isInfoEnabled" -> out.isInfoEnabled();
            case "isWarnEnabled" -> out.isWarnEnabled();
            case "isErrorEnabled" -> out.isErrorEnabled();
            case "getLogger" -> {
                boolean formatter = arguments.length > 1 && arguments[arguments.length - 1] == FormatterLogger.class;
                yield formatter ? new OsgiLog(out, repeats, true).proxy() : proxy;
            }
            case "getName", "toString" -> out.getName();
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" ->
                arguments[0] != null
                        && Proxy.isProxyClass(arguments[0].getClass())
                        && equals(Proxy.getInvocationHandler(arguments[0]));
            case "log" -> {
                logByNumber(arguments, method.getParameterTypes()[0] == int.class ? 0 : 1);
                yield null;
            }
            default -> {
                logByName((Logger) proxy, method, arguments);
                yield null;
            }
        };
    }

    /** {@code log([reference,] level, message[, cause])} */
    private void logByNumber(@Nullable Object[] arguments, int first) {
        if (arguments[first] instanceof Integer number && number >= 0 && number < LEVELS.length) {
            Level level = enabled(LEVELS[number]);
            if (level != null) {
                write(level, String.valueOf(arguments[first + 1]), arguments[arguments.length - 1]);
            }
        }
    }

    /** {@code error(format, values...)} and the like. The last two values may be a cause and a service reference. */
    private void logByName(Logger logger, Method method, @Nullable Object[] arguments) throws Exception {
        Level level = enabled(method.getName());
        if (level == null) {
            return;
        }
        if (arguments[0] instanceof LoggerConsumer<?> consumer) {
            consumer.accept(logger);
            return;
        }
        @Nullable
        Object[] values = method.isVarArgs() && arguments[1] instanceof Object[] many
                ? many
                : Arrays.copyOfRange(arguments, 1, arguments.length);
        Object cause = null;
        int count = values.length;
        while (count > 0 && (values[count - 1] instanceof Throwable || values[count - 1] instanceof ServiceReference)) {
            count--;
            cause = values[count] instanceof Throwable ? values[count] : cause;
        }
        String message = String.valueOf(arguments[0]);
        if (count > 0) {
            @Nullable Object[] used = Arrays.copyOf(values, count);
            message = printf
                    ? String.format(Locale.ROOT, message, used)
                    : MessageFormatter.basicArrayFormat(message, used);
        }
        write(level, message, cause);
    }

    private @Nullable Level enabled(String name) {
        Level level =
                switch (name) {
                    case "error" -> Level.ERROR;
                    case "warn", "audit" -> Level.WARN;
                    case "info" -> Level.INFO;
                    default -> null;
                };
        return level != null && out.isEnabledForLevel(level) ? level : null;
    }

    private void write(Level level, String message, @Nullable Object cause) {
        if (repeats.admits(message)) {
            out.atLevel(level)
                    .setCause(cause instanceof Throwable thrown ? thrown : null)
                    .log(message);
        }
    }
}
