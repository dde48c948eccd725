package dev.quoin.itests.operations;

import dev.quoin.api.endpoint.HttpHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The bundle of {@code com.example.guard}. Its filter needs a serving member, and a service of the bundle {@code metrics}. */
public final class GuardBundle {
    public static final String NAME = "com.example.guard";
    public static final String REFUSAL = "this key is forbidden";
    public static final String GROUP = "jobs";
    public static final String LEADER_PATH = "/leader";

    private static final String FILTER = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="guard">
              <implementation class="com.example.guard.%s"/>
              <property name="quoin.filter.methods">
                Put
                Txn
              </property>
              <service><provide interface="dev.quoin.api.filter.RequestFilter"/></service>
              <reference name="ready" interface="dev.quoin.api.server.Ready"/>
              <reference name="meters" interface="dev.quoin.api.metrics.Meters"/>
            </scr:component>
            """;
    private static final String LEADER = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="leader" immediate="true">
              <implementation class="com.example.guard.Leader"/>
              <property name="%s" value="%s"/>
              <property name="%s" value="client"/>
              <service><provide interface="dev.quoin.api.endpoint.HttpHandler"/></service>
              <reference name="condition" interface="org.osgi.service.condition.Condition" bind="bind"
                         target="(osgi.condition.id=quoin.singleton.%s)" cardinality="1..1"/>
            </scr:component>
            """.formatted(HttpHandler.PATHS, LEADER_PATH, HttpHandler.LISTENERS, GROUP);
    private static final String IMPORTS = "com.google.protobuf,dev.quoin.api.endpoint,dev.quoin.api.filter,"
            + "dev.quoin.api.metrics,dev.quoin.api.server,dev.quoin.rpc.etcdserverpb,org.osgi.service.condition";

    private GuardBundle() {}

    static Path filter(Path directory) throws IOException {
        return pack(directory, Map.of("OSGI-INF/guard.xml", FILTER.formatted("GuardFilter")));
    }

    /** Its filter requires the configuration {@code guard}. */
    static Path configured(Path directory) throws IOException {
        String component = FILTER.formatted("GuardFilter")
                .replace("name=\"guard\"", "name=\"guard\" configuration-policy=\"require\"");
        return pack(directory, Map.of("OSGI-INF/guard.xml", component));
    }

    /** Besides a filter that is disabled, it has one that is idle until it gets its configuration. */
    static Path optional(Path directory) throws IOException {
        String component = FILTER.formatted("GuardFilter");
        String idle = component
                .replace("name=\"guard\"", "name=\"idle\" configuration-policy=\"require\"")
                .replace("<service>", "<property name=\"quoin.filter.idle\" value=\"true\"/><service>");
        String disabled = component.replace("name=\"guard\"", "name=\"disabled\" enabled=\"false\"");
        return pack(directory, Map.of("OSGI-INF/idle.xml", idle, "OSGI-INF/disabled.xml", disabled));
    }

    /** It needs a package that no bundle has, as after an upgrade of Quoin. */
    static Path unresolvable(Path directory) throws IOException {
        return ThirdParty.pack(
                directory,
                NAME,
                "1.0.0",
                Map.of("Import-Package", IMPORTS + ",com.example.gone", "Service-Component", "OSGI-INF/guard.xml"),
                Map.of("OSGI-INF/guard.xml", FILTER.formatted("GuardFilter")));
    }

    /** Its filter's class does not exist. */
    static Path broken(Path directory) throws IOException {
        return pack(directory, Map.of("OSGI-INF/guard.xml", FILTER.formatted("Missing")));
    }

    public static Path withSingleton(Path directory) throws IOException {
        return pack(
                directory,
                Map.of("OSGI-INF/guard.xml", FILTER.formatted("GuardFilter"), "OSGI-INF/leader.xml", LEADER));
    }

    private static Path pack(Path directory, Map<String, String> components) throws IOException {
        return ThirdParty.pack(
                directory,
                NAME,
                "1.0.0",
                Map.of("Import-Package", IMPORTS, "Service-Component", String.join(",", components.keySet())),
                components);
    }
}
