package dev.quoin.itests.operations;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Packs {@code com.example.bad}, and writes the files that deploy it. */
record BadBundle(Path directory, Deployer deployer) {
    static final String NAME = "com.example.bad";

    private static final String IMPORTS =
            "com.google.protobuf,dev.quoin.api.authenticator,dev.quoin.api.backend,dev.quoin.api.endpoint,dev.quoin.api.filter,dev.quoin.api.server,dev.quoin.rpc.etcdserverpb,org.osgi.framework";
    private static final String COMPONENT = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" immediate="true">
              <implementation class="com.example.bad.BadPlugin"/>
              <property name="version" value="%d"/>
              <property name="backend" value="bad"/>
              <property name="quoin.http.paths" value="/hello"/>
              <property name="quoin.http.listeners" value="client"/>
              <service><provide interface="dev.quoin.api.%s"/></service>
              <reference interface="dev.quoin.api.backend.BackendFactory" target="(backend=mvstore)" bind="bind"/>
            </scr:component>
            """;

    /** Returns the file whose text makes the next stop of the bundle go wrong. */
    Path armed() {
        return directory.resolve("armed");
    }

    Path jar(int version, String fault) throws IOException {
        Map<String, String> texts = new TreeMap<>(Map.of("fault", fault, "armed", armed().toString()));
        Map.of(
                        "filter",
                        "filter.RequestFilter",
                        "authenticator",
                        "authenticator.Authenticator",
                        "endpoint",
                        "endpoint.HttpHandler",
                        "engine",
                        "backend.BackendFactory")
                .forEach((kind, type) -> texts.put(kind + ".xml", COMPONENT.formatted(kind, version, type)));
        return ThirdParty.pack(
                directory,
                NAME,
                version + ".0.0",
                Map.of(
                        "Import-Package",
                        IMPORTS,
                        "Bundle-Activator",
                        NAME + ".Fault",
                        "Service-Component",
                        "filter.xml,authenticator.xml,endpoint.xml,engine.xml"),
                texts);
    }

    /** Writes a file that requires the filter, with further fields in YAML's flow style. */
    String file(int version, String fault, String fields) throws IOException {
        return deployer.text(
                "{bundles: '%s', required-filters: %s, configurations: {filter: {prefix%d: forbidden/}}, %s}"
                        .formatted(jar(version, fault), NAME, version, fields));
    }
}
