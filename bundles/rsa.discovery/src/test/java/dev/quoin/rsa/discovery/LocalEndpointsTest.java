package dev.quoin.rsa.discovery;

import static dev.quoin.rsa.discovery.SubscriptionTest.endpoint;
import static org.assertj.core.api.Assertions.assertThat;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.ADDED;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.MODIFIED;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.MODIFIED_ENDMATCH;
import static org.osgi.service.remoteserviceadmin.EndpointEvent.REMOVED;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.service.remoteserviceadmin.EndpointEvent;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;

final class LocalEndpointsTest {
    private final Bundle a = bundle();
    private final Bundle b = bundle();

    /** The property n of the endpoint, while it is announced. */
    private Object announced;

    private final LocalEndpoints local = new LocalEndpoints((event, filter) -> announced = event.getType() == REMOVED
            ? null
            : event.getEndpoint().getProperties().get("n"));

    @SuppressWarnings("ReferenceEquality") // bundles are equal by identity
    private static Bundle bundle() {
        return (Bundle) Proxy.newProxyInstance(
                Bundle.class.getClassLoader(),
                new Class<?>[] {Bundle.class},
                (bundle, method, arguments) -> method.getName().equals("equals")
                        ? (Object) (bundle == arguments[0])
                        : (Object) System.identityHashCode(bundle));
    }

    /** Gets the service for one event, and releases it. */
    private EndpointEventListener send(Bundle provider, int type, int n) {
        EndpointEventListener listener = (EndpointEventListener) local.getService(provider, null);
        listener.endpointChanged(new EndpointEvent(type, endpoint("f", "n", n)), "");
        local.ungetService(provider, null, listener);
        return listener;
    }

    @Test
    void anEndpointEndsWithItsBundleAndALateEventDoesNotBringItBack() {
        EndpointEventListener listener = send(a, ADDED, 1);
        local.bundleChanged(new BundleEvent(BundleEvent.STOPPED, b));
        assertThat(announced).isEqualTo(1);
        local.bundleChanged(new BundleEvent(BundleEvent.STOPPED, a));
        listener.endpointChanged(new EndpointEvent(ADDED, endpoint("f", "n", 2)), "");
        assertThat(announced).isNull();
        send(a, ADDED, 3);
        assertThat(announced).isEqualTo(3);
    }

    @Test
    void eachProviderRemovesOnlyItsOwnAndAdditionsAreNotCounted() {
        send(a, ADDED, 1);
        send(a, ADDED, 1);
        send(b, REMOVED, 1);
        assertThat(announced).isEqualTo(1);
        send(b, MODIFIED, 2);
        assertThat(announced).isEqualTo(2);
        send(b, MODIFIED_ENDMATCH, 2);
        assertThat(announced).isEqualTo(1);
        send(a, REMOVED, 1);
        assertThat(announced).isNull();
    }

    @Test
    @SuppressWarnings("deprecation") // the interface of version 1.0 is under test
    void aProviderOfVersionOneIsHeard() {
        var listener = (org.osgi.service.remoteserviceadmin.EndpointListener) local.getService(a, null);
        listener.endpointAdded(endpoint("f", "n", 1), "");
        assertThat(announced).isEqualTo(1);
        listener.endpointRemoved(endpoint("f", "n", 1), "");
        assertThat(announced).isNull();
    }
}
