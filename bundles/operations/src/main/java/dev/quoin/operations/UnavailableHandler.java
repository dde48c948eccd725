package dev.quoin.operations;

import com.google.gson.JsonPrimitive;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.operations.Absence;
import dev.quoin.operations.bundles.UnsatisfiedReferences;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Answers {@code /health}, {@code /livez} and {@code /readyz} with 503 while the bundle {@code server} is not running.
 */
final class UnavailableHandler implements HttpHandler {
    private static final Map<String, Object> PROPERTIES = Map.of(
            HttpHandler.PATHS,
            new String[] {"/health", "/livez", "/livez/", "/readyz", "/readyz/"},
            HttpHandler.LISTENERS,
            new String[] {"client", "metrics"});

    private final BundleContext context;
    private final Absence absence;
    private @Nullable ServiceRegistration<?> registration;

    UnavailableHandler(BundleContext context, Absence absence) {
        this.context = context;
        this.absence = absence;
    }

    /** Registers this handler if {@code server} is missing, and unregisters it otherwise. */
    synchronized void show() {
        boolean wanted = absence.missing().contains(UnsatisfiedReferences.SERVER);
        if (wanted && registration == null) {
            registration =
                    context.registerService(HttpHandler.class.getName(), this, FrameworkUtil.asDictionary(PROPERTIES));
        } else if (!wanted) {
            hide();
        }
    }

    synchronized void hide() {
        ServiceRegistration<?> present = registration;
        registration = null;
        if (present != null) {
            present.unregister();
        }
    }

    @Override
    public boolean waitsForMember(HttpRequest head) {
        return false;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        String reason = absence.reason();
        if (request.path().equals("/health")) {
            responder.respond(503, "application/json", health(reason));
        } else {
            responder.respond(503, "text/plain; charset=utf-8", "[-]member failed: " + reason + "\n");
        }
    }

    static String health(String reason) {
        return "{\"health\":\"false\",\"reason\":" + new JsonPrimitive(reason) + "}";
    }
}
