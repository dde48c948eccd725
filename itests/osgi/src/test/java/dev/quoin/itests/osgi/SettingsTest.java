package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.TestJar;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Configurations that reach Config Admin without {@code bin/etcd} are checked as its flags are. */
final class SettingsTest {
    private static final Path LOG = Path.of(System.getProperty("dev.quoin.log.outputs"));

    @TempDir
    Path data;

    private final int port = Ports.free();

    @Test
    void badKeysAreNamedTheLastGoodConfigurationStaysAndMendingIsEnough() throws Exception {
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "api-v3", "storage-memory");
                Client client = new Client(port)) {
            // The release served with these, though bin/etcd refuses them.
            framework.configureMember(
                    Map.of("colour", "blue", "election-timeout", "200", "felix.fileinstall.filename", "file:/x.cfg"));
            for (Bundle bundle : framework.bundles()) {
                bundle.start(Bundle.START_TRANSIENT);
            }
            client.putWhenServed("key", "1");
            awaitReady(port, "colour: unknown key (the other keys are applied)", "election-timeout");
            assertThat(readyz(port)).doesNotContain("fileinstall");

            Map<String, String> good = Map.of("grpc-keepalive-timeout", "20s");
            framework.configureEndpoint(good);
            framework.configureMember(Map.of("backend-batch-interval", "100ms"));
            await().atMost(Client.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> readyz(port).equals("200 ok\n"));

            framework.configureMember(Map.of("backend-batch-interval", "fast", "quota-backend-bytes", "1"));
            framework.configureEndpoint(Map.of("listen-client-urls", "127.0.0.1"));
            String named = "dev.quoin.member: backend-batch-interval: invalid value";
            awaitReady(port, named, "dev.quoin.endpoint: listen-client-urls", "previous configuration stays");
            assertThat(Files.readString(LOG)).contains(named);
            assertThat(problems(framework, "dev.quoin.api.operations.Operations", "settingsProblems"))
                    .hasSize(2);

            // The member and the check start again, and find the last good configuration.
            for (String bundle : List.of("server", "settings")) {
                framework.stop(bundle);
                framework.start(bundle);
            }
            client.putWhenServed("key", "2");
            awaitReady(port, named);

            framework.configureEndpoint(good);
            framework.configureMember(Map.of("backend-batch-interval", "0.1s", "quota-backend-bytes", "0x1"));
            await().atMost(Client.PATIENCE)
                    .until(() -> client.tryPut("key", "3").getCode() == Status.Code.RESOURCE_EXHAUSTED);
            await().atMost(Client.PATIENCE).until(() -> !readyz(port).contains("settings"));
            assertThat(framework.failures()).isEmpty();
        }
    }

    @Test
    void aPluginGetsItsKeysAsItDeclaresThem() throws Exception {
        try (QuoinFramework framework = QuoinFramework.started(data, port, "runtime")) {
            framework.configure("plugin", Map.of("Port", "7", "\u00EF\u00BB\u00BFmaxsize", "8"));
            Path jar = TestJar.bundle("plugin")
                    .headerLines("Import-Package: dev.quoin.api.env\nService-Component: component.xml")
                    .texts(Map.of("component.xml", """
                            <scr:component xmlns:scr='http://www.osgi.org/xmlns/scr/v1.3.0' name='plugin'>
                              <implementation class='java.lang.Object'/>
                              <service><provide interface='java.lang.Object'/></service>
                              <property name='port' value='1'/>
                              <property name='maxSize' value='1'/>
                            </scr:component>"""))
                    .write(data.resolve("plugin.jar"));
            Bundle plugin = framework.context().installBundle(jar.toUri().toString());
            plugin.start();

            await().atMost(Client.PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(List.of(plugin.getRegisteredServices()))
                            .flatMap(service ->
                                    FrameworkUtil.asMap(service.getProperties()).entrySet())
                            .map(Object::toString)
                            .contains("port=7", "maxSize=8"));
        }
    }

    /** A key that a component reads but the check does not know could never be set. */
    @Test
    void everyPidIsCheckedAndKnowsEveryKeyThatItsComponentsDescribe() throws Exception {
        Map<String, Map<String, Object>> described = describedDefaults();
        // Its bundle reads it unchecked, because the offline tools run that bundle without the check.
        assertThat(described.remove("dev.quoin.encryption")).containsOnlyKeys("encryption-key-file");
        assertThat(described).hasSize(7);
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "runtime")) {
            for (Map.Entry<String, Map<String, Object>> configuration : described.entrySet()) {
                configuration.getValue().put("colour", "blue");
                framework.configure(configuration.getKey(), configuration.getValue());
            }
            framework.start("settings");

            await().atMost(Client.PATIENCE)
                    .untilAsserted(
                            () -> assertThat(problems(framework, "dev.quoin.api.settings.SettingsCheck", "problems"))
                                    .hasSameSizeAs(described.keySet())
                                    .allMatch(problem -> problem.toString().contains("colour: unknown key")));
        }
    }

    /** The plugin stands for Karaf's, which replaces a placeholder whenever a configuration is delivered. */
    @Test
    void aPasswordThatTheContainerFillsInIsDeliveredButNotStored() throws Exception {
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "runtime")) {
            framework.configure("dev.quoin.member", Map.of("Join-Password", "$[secret:root]"));
            BundleContext context = framework.context();
            Bundle admin =
                    context.getAllServiceReferences("org.osgi.service.cm.ConfigurationAdmin", null)[0].getBundle();
            register(admin, "ConfigurationPlugin", Map.of(), arguments -> {
                @SuppressWarnings("unchecked") // The type of modifyConfiguration's parameter.
                Dictionary<String, Object> properties = (Dictionary<String, Object>) arguments[1];
                if ("$[secret:root]".equals(properties.get("join-password"))) {
                    properties.put("join-password", "plain-as-day");
                }
            });
            CompletableFuture<Object> delivered = new CompletableFuture<>();
            register(admin, "ManagedService", Map.of("service.pid", "dev.quoin.member.effective"), arguments -> {
                if (arguments[0] instanceof Dictionary<?, ?> properties) {
                    delivered.complete(properties.get("join-password"));
                }
            });
            framework.start("settings");

            assertThat(delivered).succeedsWithin(Client.PATIENCE).isEqualTo("plain-as-day");
            Object service = admin.getBundleContext()
                    .getService(admin.getBundleContext().getServiceReference("org.osgi.service.cm.ConfigurationAdmin"));
            Method list = admin.loadClass("org.osgi.service.cm.ConfigurationAdmin")
                    .getMethod("listConfigurations", String.class);
            assertThat(list.invoke(service, "(join-password=plain-as-day)")).isNull();
            assertThat((Object[]) list.invoke(service, "(join-password=*)")).hasSize(2);
        }
    }

    /** Registers a service of Config Admin's package that has one method. */
    private static void register(Bundle admin, String name, Map<String, String> properties, Consumer<Object[]> call)
            throws ClassNotFoundException {
        Class<?> type = admin.loadClass("org.osgi.service.cm." + name);
        Object service =
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getDeclaringClass().equals(Object.class)) {
                        return method.invoke(call, arguments);
                    }
                    call.accept(arguments);
                    return null;
                });
        admin.getBundleContext().registerService(type.getName(), service, FrameworkUtil.asDictionary(properties));
    }

    /** By PID, the keys and defaults of all Metatype descriptions. */
    private static Map<String, Map<String, Object>> describedDefaults() throws Exception {
        Map<String, Map<String, Object>> described = new TreeMap<>();
        for (Path jar : MetatypeTest.bundles()) {
            // These also run without a member, and check their own settings.
            if (jar.getFileName().toString().matches("(client|singleton|config|rsa\\.discovery)-.*")) {
                continue;
            }
            for (Element designate : MetatypeTest.elements(jar, "OSGI-INF/metatype/", "Designate")) {
                Map<String, Object> keys =
                        described.computeIfAbsent(designate.getAttribute("pid"), pid -> new HashMap<>());
                NodeList attributes = designate.getOwnerDocument().getElementsByTagName("AD");
                for (int i = 0; i < attributes.getLength(); i++) {
                    Element attribute = (Element) attributes.item(i);
                    keys.put(attribute.getAttribute("id"), attribute.getAttribute("default"));
                }
            }
        }
        return described;
    }

    /** By names: the API's classes live inside the framework. */
    private static List<Object> problems(QuoinFramework framework, String type, String method) throws Exception {
        BundleContext context = framework.context();
        Object service = context.getService(context.getAllServiceReferences(type, null)[0]);
        return List.copyOf((List<?>)
                framework.bundle("api").loadClass(type).getMethod(method).invoke(service));
    }

    /** Waits until the member is ready and its page has these texts. */
    static void awaitReady(int port, String... texts) {
        await().atMost(Client.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(readyz(port)).startsWith("200 ").contains(texts));
    }

    /** The status and the body. */
    static String readyz(int port) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/readyz").toURL().openConnection();
        connection.setRequestProperty("Connection", "close");
        connection.setReadTimeout((int) Client.PATIENCE.toMillis());
        int status = connection.getResponseCode();
        try (InputStream body = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            return status + " " + (body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
