package dev.quoin.itests.osgi.application;

import java.util.function.Function;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * Runs two routes that answer with a greeting in JSON. The manifest headers {@code Route-gson} and {@code Route-jackson} give
 * their endpoints. It uses reflection so that the build does not need Camel.
 */
public final class CamelRoutes implements BundleActivator {
    private AutoCloseable camel = () -> {};

    @Override
    public void start(BundleContext context) throws ReflectiveOperationException {
        Class<?> contextType = Class.forName("org.apache.camel.core.osgi.OsgiDefaultCamelContext");
        Class<?> routeType = Class.forName("org.apache.camel.model.RouteDefinition");
        camel = (AutoCloseable) contextType.getConstructor(BundleContext.class).newInstance(context);
        contextType.getMethod("start").invoke(camel);
        Function<Object, Object> body = exchange -> "hello host";
        for (String format : new String[] {"gson", "jackson"}) {
            Object route = routeType
                    .getConstructor(String.class)
                    .newInstance(context.getBundle().getHeaders().get("Route-" + format));
            routeType.getMethod("setBody", Function.class).invoke(route, body);
            routeType.getMethod("marshal", String.class).invoke(route, format);
            contextType.getMethod("addRouteDefinition", routeType).invoke(camel, route);
        }
    }

    @Override
    public void stop(BundleContext context) throws Exception {
        camel.close();
    }
}
