package dev.quoin.rsa.discovery;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.RegistrationGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a leased key for each endpoint that this framework exports, and puts it back if the key or the lease is lost. */
final class Publisher implements EndpointEventListener {
    static final int ENDPOINTS_MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

    private final String prefix;
    private final RegistrationGroup keys;
    private final Set<String> exported = new HashSet<>();

    /** @param prefix that of this framework alone */
    Publisher(Client client, String prefix, Duration ttl) {
        this.prefix = prefix;
        keys = client.registrationGroup(prefix)
                .ttl(ttl)
                .onFailure(status -> LOG.warn(
                        "cannot announce endpoints, retrying: {} {}", status.getCode(), status.getDescription()))
                .start();
    }

    @Override
    public synchronized void endpointChanged(EndpointEvent event, String filter) {
        String id = event.getEndpoint().getId();
        try {
            if (event.getType() == EndpointEvent.REMOVED || event.getType() == EndpointEvent.MODIFIED_ENDMATCH) {
                withdraw(id);
            } else if (exported.size() < ENDPOINTS_MAX || exported.contains(id)) {
                keys.put(id, EndpointJson.write(event.getEndpoint()));
                exported.add(id);
            } else {
                throw new IOException("a framework announces at most " + ENDPOINTS_MAX + " endpoints");
            }
        } catch (IOException e) {
            withdraw(id);
            LOG.error("cannot announce the endpoint {}: {}", Keys.quoted(Keys.of(prefix + id)), e.getMessage());
        }
    }

    private void withdraw(String id) {
        exported.remove(id);
        keys.remove(id);
    }

    /** Withdraws the endpoints at once if the cluster answers; otherwise they expire. */
    void close() {
        keys.close();
    }
}
