package dev.quoin.endpoint;

import dev.quoin.api.endpoint.ServiceRoles;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Makes the clients connect again when the member is removed from its cluster. The member runs for another second, in which it can
 * only fail their requests, whereas a new connection through a load balancer reaches another member. The ports stay open, because
 * the member may join again.
 */
@Component(service = Consumer.class, property = "quoin.role=" + ServiceRoles.REMOVED, immediate = true)
public final class RemovalListener implements Consumer<String> {
    private final EndpointComponent endpoint;

    @Activate
    public RemovalListener(@Reference EndpointComponent endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public void accept(String reason) {
        endpoint.reconnectClients();
    }
}
