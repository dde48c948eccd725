package dev.quoin.launcher.process;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.framework.NamedService;
import dev.quoin.lib.log.LogLevel;
import java.io.Flushable;
import java.io.IOException;
import org.osgi.framework.BundleContext;

/**
 * The first step of a graceful stop. As in etcd, the requests in flight finish while the member still serves.
 *
 * <p>It first tells gRPC clients to go elsewhere. It does not wait for watches, lease renewals or gRPC calls that wait
 * for a lock. Karaf has no launcher, so a member there waits for no request, and its writes in flight may end with an
 * unknown outcome.
 */
public final class ClientDrain {
    private ClientDrain() {}

    /** Closes the client ports, and waits a bounded time for the requests in flight. */
    public static void await(ServerFramework framework, LaunchLog log) {
        try {
            BundleContext context = framework.context();
            Object endpoint = context == null
                    ? null
                    : NamedService.find(
                                    context, Flushable.class.getName(), "(quoin.role=" + ServiceRoles.PORTS_OPEN + ")")
                            .map(context::getService)
                            .orElse(null);
            if (endpoint instanceof Flushable ports) {
                ports.flush();
            }
        } catch (IOException | IllegalStateException e) {
            log.write(LogLevel.WARN, "cannot wait for the client requests in flight", "error", e.toString());
        }
    }
}
