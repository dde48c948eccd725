package dev.quoin.rsa.discovery;

import static dev.quoin.rsa.discovery.SubscriptionTest.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.EndpointListener;

@Timeout(60)
@SuppressWarnings("deprecation") // the interface of version 1.0 is under test
final class RemoteEndpointsTest {
    private final RemoteEndpoints remote = new RemoteEndpoints("own");
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final Listener listener = new Listener();

    @AfterEach
    void stop() throws InterruptedException {
        remote.close();
    }

    private void store(int n) throws IOException {
        remote.stored(List.of(KeyValue.newBuilder()
                .setValue(EndpointJson.write(endpoint("other", "n", n)))
                .build()));
    }

    @Test
    void aListenerOfVersionOneGetsARemovalAndAnAdditionForAModification() throws Exception {
        store(1);
        remote.listenDeprecated(1, listener, List.of("(n=1)", "(n=2)"));
        assertThat(calls.take()).isEqualTo("added 1 (n=1)");
        store(2);
        assertThat(List.of(calls.take(), calls.take())).containsExactly("removed 1 (n=1)", "added 2 (n=2)");
        store(3);
        assertThat(calls.take()).isEqualTo("removed 2 (n=2)");
    }

    @Test
    void anObjectWithBothInterfacesGetsOnlyEventsForEachOfItsScopes() throws Exception {
        remote.listen(1, listener, "(n=1)");
        remote.listen(2, listener, "(n=2)");
        remote.listenDeprecated(3, listener, "(n=*)");
        store(1);
        assertThat(calls.take()).isEqualTo("event 1 (n=1)");
        store(2);
        assertThat(List.of(calls.take(), calls.take())).containsExactlyInAnyOrder("event 8 (n=1)", "event 1 (n=2)");
    }

    private final class Listener implements EndpointEventListener, EndpointListener {
        @Override
        public void endpointChanged(EndpointEvent event, String filter) {
            calls.add("event " + event.getType() + " " + filter);
        }

        @Override
        public void endpointAdded(EndpointDescription endpoint, String filter) {
            calls.add("added " + endpoint.getProperties().get("n") + " " + filter);
        }

        @Override
        public void endpointRemoved(EndpointDescription endpoint, String filter) {
            calls.add("removed " + endpoint.getProperties().get("n") + " " + filter);
        }
    }
}
