package com.example.provider;

import java.lang.reflect.Field;
import java.util.Map;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;

/** Registers the wrappers that the header {@code Wrapper} lists by class, service and ranking. Each fetches its next provider once. */
public final class Activator implements BundleActivator {
    @Override
    public void start(BundleContext context) throws ReflectiveOperationException {
        for (String wrapper : context.getBundle().getHeaders().get("Wrapper").split(",", -1)) {
            register(context, wrapper.split(" ", -1));
        }
    }

    private static void register(BundleContext context, String[] words) throws ReflectiveOperationException {
        Class<?> type = Class.forName(Activator.class.getPackageName() + "." + words[0]);
        Object wrapper = type.getConstructor().newInstance();
        Field next = type.getDeclaredField("next");
        next.set(wrapper, context.getService(context.getServiceReference(words[1])));
        context.registerService(
                words[1],
                wrapper,
                FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, Integer.valueOf(words[2]))));
    }

    @Override
    public void stop(BundleContext context) {}
}
