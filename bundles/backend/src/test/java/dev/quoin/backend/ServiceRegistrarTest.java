package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.metrics.Meters;
import dev.quoin.backend.buffer.Batching;
import dev.quoin.backend.buffer.StoreMeters;
import dev.quoin.backend.directory.StoreDirectory;
import dev.quoin.env.LocalDisk;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/** When the active backend is among the services. */
class ServiceRegistrarTest extends ThreeEngines {

    private final Disk disk = new LocalDisk();
    private ActiveStore active;
    private ServiceRegistrar registrar;

    /** How often it was put among the services, and taken away. */
    private int registered;

    private int unregistered;

    /** Whether a bundle is installed whose engine has not come. */
    private boolean awaited;

    private Map<String, String> headers =
            Map.of(Constants.PROVIDE_CAPABILITY, "osgi.service;objectClass=" + BackendFactory.class.getName());

    @BeforeEach
    void leaveAStore() throws Exception {
        active(disk, "other").open(root).close();
        for (BackendFactory engine : Arrays.asList(xodus, other, memory)) {
            offer.remove(engine);
        }
        active = new ActiveStore(disk, offer, new StoreMeters(Meters.NONE), Batching.of(0, 0), "");
        registrar = new ServiceRegistrar(context(), offer, active, new StoreDirectory(disk, root));
    }

    @Test
    void waitsForTheEngineOfTheStoreThatIsThere() {
        awaited = true;
        registrar.add(xodus);
        assertThat(registered).as("which a new store would be made on").isZero();
        registrar.add(other);
        assertThat(registered).isEqualTo(1);
    }

    @Test
    void whoWasRefusedBeginsAgainWhenTheEngineComes() throws Exception {
        registrar.add(xodus);
        assertThat(registered).as("nothing else will come").isEqualTo(1);
        assertThatThrownBy(() -> active.open(root)).isInstanceOf(EngineMissingException.class);
        registrar.add(memory);
        assertThat(unregistered).as("it is another one that is missing").isZero();
        registrar.add(other);
        assertThat(unregistered).isEqualTo(1);
        assertThat(registered).isEqualTo(2);
        active.open(root).close();
    }

    @ParameterizedTest
    @CsvSource({
        "Service-Component, OSGI-INF/engine.xml, 0",
        "Service-Component, OSGI-INF/*.xml, 0",
        "Bundle-Activator, com.example.Activator, 0",
        "Service-Component, OSGI-INF/absent.xml, 1",
    })
    void waitsForAnEngineWhoseBundleDeclaresNoCapability(String header, String value, int registeredAtOnce) {
        headers = Map.of(Constants.IMPORT_PACKAGE, "dev.quoin.api.backend", header, value);
        awaited = true;
        registrar.add(xodus);
        assertThat(registered).isEqualTo(registeredAtOnce);

        registrar.add(other);
        assertThat(registered).isEqualTo(1);
    }

    @Test
    void theStoreMovesToAConfiguredEngineThatIsInstalledAfterTheStart() throws Exception {
        active.configure(Batching.of(0, 0), "Xodus");
        registrar.add(other);
        try (StateStore store = active.open(root)) {
            store.checkpointBy(watcher -> {});
            assertThat(store.engine()).isEqualTo("other");
            registrar.add(xodus);
            Transactions.awaitFiles(root, "active", "xodus-2");
        }
    }

    @Test
    void aSecondEngineChangesNothing() throws Exception {
        registrar.add(other);
        active.open(root);
        registrar.add(xodus);
        registrar.remove(xodus);
        assertThat(registered).isEqualTo(1);
        assertThat(unregistered).isZero();
        registrar.close();
        assertThat(unregistered).isEqualTo(1);
    }

    private BundleContext context() {
        Bundle bundle = proxy(Bundle.class, (method, arguments) -> switch (method) {
            case "getHeaders" -> FrameworkUtil.asDictionary(headers);
            case "getState" -> Bundle.RESOLVED;
            case "getEntryPaths" -> Collections.enumeration(List.of("OSGI-INF/engine.xml"));
            case "getEntry" -> ServiceRegistrarTest.class.getResource("/" + arguments[0]);
            default -> 1L;
        });
        ServiceRegistration<?> registration = proxy(ServiceRegistration.class, (method, arguments) -> {
            unregistered++;
            return null;
        });
        return proxy(BundleContext.class, (method, arguments) -> switch (method) {
            case "getBundles" -> awaited ? new Bundle[] {bundle} : new Bundle[0];
            case "registerService" -> {
                registered += arguments[0] == ActiveBackend.class ? 1 : 0;
                yield registration;
            }
            default -> null;
        });
    }

    private interface Result {
        Object to(String method, Object[] arguments);
    }

    private static <T> T proxy(Class<T> type, Result answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> proxy == arguments[0];
                    default -> answer.to(method.getName(), arguments);
                }));
    }
}
