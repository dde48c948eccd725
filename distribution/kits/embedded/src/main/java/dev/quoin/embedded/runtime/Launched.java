package dev.quoin.embedded.runtime;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code dev.quoin.launcher.InProcessMember}, which lives behind the installation's class loader. */
public final class Launched {
    private static final String TYPE = "dev.quoin.launcher.InProcessMember";

    private final Object member;

    private Launched(Object member) {
        this.member = member;
    }

    /** Checks flags and makes a framework, which is not started yet. */
    public static Launched prepare(
            Installation installation, Path temporary, List<String> flags, List<String> features, Collection<Path> more)
            throws Exception {
        Method prepare = Class.forName(TYPE, true, installation.loader())
                .getMethod("prepare", Path.class, Path.class, List.class, List.class, Collection.class);
        Object member = call(prepare, null, installation.home(), temporary, flags, features, more);
        Launched launched = new Launched(member);
        try {
            Method embed = member.getClass().getMethod("embed", Properties.class, Function.class);
            answer(embed, member, Installation.PROPERTIES, installation.loggers());
        } catch (RuntimeException e) {
            launched.close();
            throw e;
        }
        return launched;
    }

    /** Adds a Config Admin configuration, before the start. */
    public void configure(String pid, Map<String, ?> settings) throws Exception {
        answer(member.getClass().getMethod("configure", String.class, Map.class), member, pid, settings);
    }

    /** Sets the transport for the calls with which the member joins, before the start. */
    public void joinThrough(BiFunction<?, ?, ?> transport) throws Exception {
        answer(member.getClass().getMethod("joinThrough", BiFunction.class), member, transport);
    }

    /** Returns the effective values of a flag that takes a list. */
    public List<String> values(String flag) throws Exception {
        List<?> values = (List<?>) call(member.getClass().getMethod("values", String.class), member, flag);
        return values.stream().map(String.class::cast).toList();
    }

    /** Completes with the reason when the member fails, or its framework stops. */
    public CompletableFuture<?> failure() throws Exception {
        return (CompletableFuture<?>) invoke("failure");
    }

    /** Completes with the reason when the member has ended because it was removed from its cluster. */
    public CompletableFuture<?> retirement() throws Exception {
        return (CompletableFuture<?>) invoke("retirement");
    }

    public void start() throws Exception {
        invoke("start");
    }

    /** Completes when the member serves, or exceptionally if it fails first. */
    public CompletableFuture<?> serving() throws Exception {
        return (CompletableFuture<?>) invoke("serving");
    }

    /** What components wait for that nothing offers. */
    public Object waiting() throws Exception {
        return invoke("waiting");
    }

    /** Puts a service into the framework; the result takes it away. */
    public Runnable offer(Class<?> type, Object service, Map<String, Object> properties) throws Exception {
        Method offer = member.getClass().getMethod("offer", String.class, Object.class, Map.class);
        return (Runnable) call(offer, member, type.getName(), service, properties);
    }

    /** A service of the framework, or null. */
    @Nullable
    public Object service(String type, String filter) throws Exception {
        return answer(member.getClass().getMethod("service", String.class, String.class), member, type, filter);
    }

    public void stopBundle(String symbolicName) throws Exception {
        call(member.getClass().getMethod("stopBundle", String.class), member, symbolicName);
    }

    public void close() throws Exception {
        answer(member.getClass().getMethod("close"), member);
    }

    private Object invoke(String method) throws Exception {
        Object result = answer(member.getClass().getMethod(method), member);
        return result == null ? this : result;
    }

    private static Object call(Method method, @Nullable Object target, Object... arguments) throws Exception {
        Object result = answer(method, target, arguments);
        if (result == null) {
            throw new IllegalStateException(method + " gave nothing");
        }
        return result;
    }

    /** The call's own exception, not that of reflection. */
    @Nullable
    public static Object answer(Method method, @Nullable Object target, @Nullable Object... arguments)
            throws Exception {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }
}
