package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** A console saves every field of its form: with the key's value, or else with the default of the description, or else empty. */
final class FormTest implements EffectiveSettings.Store {
    private final Map<String, Map<String, Object>> stored = new HashMap<>();
    private final List<String> changes = new ArrayList<>();
    private final EffectiveSettings settings = new EffectiveSettings(this);

    @TempDir
    Path directory;

    @Test
    void savingEmptyFormsChangesNothing() throws Exception {
        assertSavingChangesNothing(Map.of(), Map.of());
    }

    @Test
    void theUrlsThatFollowFromTheMembersAndAnOlderNameStayInForce() throws Exception {
        assertSavingChangesNothing(
                Map.of("name", "a", "members", "a=http://10.0.0.1:2380", "experimental-compaction-batch-limit", "7"),
                Map.of("listen-peer-urls", ""));
    }

    @Test
    void theMemberStillTakesUsersFromCertificates() throws Exception {
        String pem = Files.writeString(directory.resolve("any.pem"), "").toString();
        assertSavingChangesNothing(
                Map.of("auto-compaction-retention", "0"),
                Map.of(
                        "listen-client-urls", "https://127.0.0.1:2379",
                        "cert-file", pem,
                        "key-file", pem,
                        "trusted-ca-file", pem,
                        "client-cert-auth", "true"));
        assertThat(stored.get(Schema.MEMBER))
                .containsEntry("client-cert-auth", true)
                .containsKey("auto-compaction-retention");
    }

    private void assertSavingChangesNothing(Map<String, Object> member, Map<String, Object> endpoint) throws Exception {
        MetatypeFile.main(new String[] {directory.toString()});
        settings.updated(Schema.ENDPOINT, endpoint);
        settings.updated(Schema.MEMBER, member);
        assertThat(stored).containsOnlyKeys(Schema.MEMBER, Schema.ENDPOINT);
        changes.clear();

        settings.updated(Schema.MEMBER, saved(Schema.MEMBER, member));
        settings.updated(Schema.ENDPOINT, saved(Schema.ENDPOINT, endpoint));

        assertThat(settings.problems()).isEmpty();
        assertThat(changes).isEmpty();
    }

    private Map<String, Object> saved(String pid, Map<String, Object> before) throws Exception {
        NodeList fields = DocumentBuilderFactory.newDefaultInstance()
                .newDocumentBuilder()
                .parse(directory.resolve(pid + ".xml").toFile())
                .getElementsByTagName("AD");
        Map<String, Object> saved = new HashMap<>(before);
        for (int i = 0; i < fields.getLength(); i++) {
            Element field = (Element) fields.item(i);
            saved.putIfAbsent(field.getAttribute("id"), field.getAttribute("default"));
        }
        assertThat(saved).hasSizeGreaterThan(30);
        return saved;
    }

    @Override
    public @Nullable Map<String, Object> read(String pid) {
        return stored.get(pid);
    }

    @Override
    public boolean isWritten(String pid) {
        return stored.containsKey(pid);
    }

    @Override
    public void write(String pid, Map<String, Object> values) {
        changes.add(pid + " = " + values);
        stored.put(pid, values);
    }

    @Override
    public void delete(String pid) {
        changes.add(pid + " is deleted");
        stored.remove(pid);
    }
}
