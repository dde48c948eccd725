package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A third party's bundle whose component fails: at its installation, at an update, and later. */
@ExtendWith(SharedMember.class)
final class FailedComponentTest {
    private static final String BUNDLE = "com.example.faulty";
    private static final String FAILURE = "component faulty failed: java.lang.IllegalStateException: out of \"order\"";
    private static final String FETCHER = """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="fetcher" init="1">
              <implementation class="com.example.faulty.Fetcher"/>
            </scr:component>
            """;

    @TempDir
    Path directory;

    private Server member;
    private Path fault;

    @BeforeEach
    void share(Server shared) {
        member = shared;
        fault = directory.resolve("fault");
    }

    @AfterEach
    void uninstall() throws IOException {
        member.tryQuoin("bundle", "uninstall", BUNDLE);
        assertThat(member.quoin("status")).containsPattern("state +serving");
    }

    private String component(String name, boolean immediate) {
        return """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" init="1" immediate="%s">
                  <implementation class="com.example.faulty.Faulty"/>
                  <property name="fault" value="%s"/>
                  <service><provide interface="java.lang.Cloneable"/></service>
                </scr:component>
                """.formatted(name, immediate, fault);
    }

    private String jar(String version, String... components) throws IOException {
        Map<String, String> files = new HashMap<>();
        for (String component : components) {
            files.put("OSGI-INF/" + files.size() + ".xml", component);
        }
        Map<String, String> headers =
                Map.of("Import-Package", "org.osgi.framework", "Service-Component", String.join(",", files.keySet()));
        return ThirdParty.pack(directory, BUNDLE, version, headers, files).toString();
    }

    private static void assertFailed(Output output, String... texts) {
        assertThat(output.text()).contains(texts);
        assertThat(output.status()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConstructorThatThrowsUndoesTheInstallation(boolean immediate) throws IOException {
        Files.createFile(fault);
        assertFailed(
                member.tryQuoin("bundle", "install", jar("1.0.0", component("faulty", immediate))),
                FAILURE,
                "nothing was installed");
        assertThat(member.quoin("bundles", "--all")).doesNotContain(BUNDLE);
    }

    @Test
    void anUnreadableDescriptionUndoesTheInstallation() throws IOException {
        assertFailed(member.tryQuoin("bundle", "install", jar("1.0.0", "<scr:component")), "description is invalid");
    }

    @Test
    void aRevertToAVersionThatFailsIsRolledBack() throws IOException {
        member.quoin("bundle", "install", jar("1.0.0", component("faulty", false)));
        String healthy = component("faulty", false).replace(fault.toString(), fault + "-never");
        member.quoin("bundle", "update", BUNDLE, jar("2.0.0", healthy));
        Files.createFile(fault);

        assertFailed(member.tryQuoin("bundle", "revert", BUNDLE), FAILURE, "rolled back");

        assertThat(member.quoin("bundles")).containsPattern(BUNDLE + " +2.0.0 +running +yes");
    }

    @Test
    void aComponentMayBeRenamedOrDroppedButTheLastOnlyWhileItsBundleIsStopped() throws IOException {
        member.quoin("bundle", "install", jar("1.0.0", component("first", false), component("second", false)));
        member.quoin("bundle", "update", BUNDLE, jar("2.0.0", component("first", false), component("renamed", false)));
        member.quoin("bundle", "update", BUNDLE, jar("2.1.0", component("renamed", false)));
        String smaller = jar("3.0.0");

        assertFailed(
                member.tryQuoin("bundle", "update", BUNDLE, smaller),
                "component renamed was active and is gone",
                "quoin bundle stop " + BUNDLE);

        member.quoin("bundle", "stop", BUNDLE);
        member.quoin("bundle", "update", BUNDLE, smaller);
        member.quoin("bundle", "start", BUNDLE);
        assertThat(member.quoin("bundles")).containsPattern(BUNDLE + " +3.0.0 +running");
    }

    @Test
    void aLaterFailureIsShownWhileItLastsAndLoggedOnce() throws IOException {
        member.quoin("bundle", "install", jar("1.0.0", component("faulty", false), FETCHER));
        int logged = member.log().length();

        Files.createFile(fault);
        member.awaitAnswer(
                "/readyz",
                "[-]bundles failed: " + BUNDLE + ": component faulty failed: java.lang.IllegalStateException");
        assertThat(member.page("/readyz")).doesNotContain("out of");

        assertFailed(member.tryQuoin("status"), "degraded", BUNDLE + ": " + FAILURE);
        assertFailed(member.tryQuoin("status", "-w", "json"), "\"failed_components\":[\"" + BUNDLE);
        assertThat(member.quoin("bundles")).containsPattern(BUNDLE + " +1.0.0 +failed +" + FAILURE);
        // The failure was there before, and is not this update's.
        member.quoin("bundle", "update", "profiling");
        assertThat(member.log().substring(logged).lines())
                .allMatch(line -> line.startsWith("{\"level\":"))
                .filteredOn(line -> line.contains("Error during instantiation"))
                .singleElement()
                .asString()
                .contains("\"level\":\"error\"", "felix/scr", "out of \\\"order\\\"");

        Files.delete(fault);
        member.awaitAnswer("/readyz?verbose", "[+]bundles ok");
    }
}
