package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.osgi.application.Greeter;
import dev.quoin.itests.osgi.application.ProcessGreeter;
import dev.quoin.itests.osgi.application.Witness;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.TestJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Bundles of one component each. Their {@link Witness}es share a journal, which so has the order of all events. */
record ApplicationBundle(Path directory) {
    /** Active where the group {@code jobs} is led. */
    Path singleton(String node) throws IOException {
        return witness(node, "", """
                <reference name="leader" interface="org.osgi.service.condition.Condition" bind="bindCondition"
                           target="(osgi.condition.id=quoin.singleton.jobs)"/>""");
    }

    /** Active for each configuration of {@code app}. */
    Path configured(String node) throws IOException {
        return witness(node, "configuration-pid='app' configuration-policy='require'", "");
    }

    Path caller(String node) throws IOException {
        return witness(
                node, "", "<reference name='greeter' bind='bindGreeter' interface='" + Greeter.class.getName() + "'/>");
    }

    Path exporter(int port) throws IOException {
        return pack("exporter", "", """
                <implementation class="%s"/>
                <service><provide interface="%s"/></service>
                <property name="service.exported.interfaces" value="*"/>
                <property name="aries.rsa.hostname" value="127.0.0.1"/>
                <property name="aries.rsa.port" value="%d"/>""".formatted(ProcessGreeter.class.getName(), Greeter.class.getName(), port));
    }

    private Path witness(String node, String attributes, String reference) throws IOException {
        return pack(node, attributes, """
                <implementation class="%s"/>
                <property name="node" value="%s"/>
                <property name="journal" value="%s"/>
                %s""".formatted(
                        Witness.class.getName(), node, directory.resolve("journal"), reference));
    }

    private Path pack(String name, String attributes, String body) throws IOException {
        String headers = """
                Export-Package: %s;version=1.0.0
                Import-Package: org.osgi.service.condition;resolution:=optional
                Service-Component: component.xml""".formatted(Witness.class.getPackageName());
        String component =
                "<scr:component xmlns:scr='http://www.osgi.org/xmlns/scr/v1.3.0' name='%s' immediate='true' %s>%s</scr:component>"
                        .formatted(name, attributes, body);
        return TestJar.bundle("application." + name)
                .headerLines(headers)
                .texts(Map.of("component.xml", component))
                .classes(Witness.class, Greeter.class, ProcessGreeter.class)
                .write(directory.resolve("application." + name + ".jar"));
    }

    List<String> journal() throws IOException {
        Path file = directory.resolve("journal");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /** Waits until the lines of one node match these patterns. */
    void await(String node, String... events) {
        Await.that("the events of " + node)
                .atMost(Client.PATIENCE)
                .untilAsserted(() -> assertThat(String.join(
                                ",",
                                journal().stream()
                                        .filter(line -> line.startsWith(node + " "))
                                        .map(line -> line.substring(node.length() + 1))
                                        .toList()))
                        .matches(String.join(",", events)));
    }
}
