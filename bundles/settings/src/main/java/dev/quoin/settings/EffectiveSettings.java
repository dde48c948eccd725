package dev.quoin.settings;

import dev.quoin.api.settings.SettingsCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which configuration is in force for each PID.
 *
 * <p>A changed configuration with an error is rejected whole. If there is no earlier one to keep, it is applied as far as it
 * can be, and its errors are stored with it: later changes are then accepted as long as they add no others.
 *
 * <p>Neither holds if a protection that the configuration asks for would then not be in force. The PID then has no effective
 * configuration, so that what depends on it does not serve.
 */
final class EffectiveSettings implements SettingsCheck {
    /** The property of an effective configuration that lists the errors in spite of which it was applied. */
    static final String KNOWN_ERRORS = "quoin.known-errors";

    /** The property that tells the listeners not to write the key of a self-signed certificate in clear text. */
    static final String ENCRYPTED = "quoin.encrypted";

    private static final Logger LOG = LoggerFactory.getLogger(EffectiveSettings.class);
    private static final int SHOWN_MAX = 20;
    private static final String CERT_AUTH = "client-cert-auth";

    /** The effective configurations, by the PIDs that users write. */
    interface Store {
        @Nullable
        Map<String, Object> read(String pid) throws IOException;

        /** Whether a user has written a configuration, which need not be one that is checked here. */
        boolean isWritten(String pid) throws IOException;

        void write(String pid, Map<String, Object> values) throws IOException;

        void delete(String pid) throws IOException;
    }

    private final Store store;
    private final Map<String, List<String>> problems = new ConcurrentSkipListMap<>();
    private final Map<String, Map<String, Object>> written = new HashMap<>();
    private @Nullable Schema schema;

    EffectiveSettings(Store store) {
        this.store = store;
    }

    @Override
    public List<String> problems() {
        return problems.values().stream().flatMap(List::stream).toList();
    }

    /** Takes what a user has written; null if the configuration does not exist. */
    synchronized void updated(String pid, @Nullable Map<String, Object> given) {
        if (given == null) {
            written.remove(pid);
            update(pid, null);
            return;
        }
        written.put(pid, given);
        // A configuration may ask for what another one enforces.
        Schema.PIDS.stream().filter(written::containsKey).forEach(each -> update(each, written.get(each)));
    }

    private void update(String pid, @Nullable Map<String, Object> given) {
        List<String> found;
        try {
            found = apply(pid, given != null && pid.equals(Schema.MEMBER) ? withCertAuth(given) : given);
        } catch (IOException e) {
            found = List.of("cannot store the configuration: " + e);
        }
        List<String> lines = new ArrayList<>();
        found.stream().limit(SHOWN_MAX).forEach(problem -> lines.add(pid + ": " + problem));
        if (found.size() > SHOWN_MAX) {
            lines.add(pid + ": " + (found.size() - SHOWN_MAX) + " more problems");
        }
        List<String> before = problems.getOrDefault(pid, List.of());
        if (!lines.equals(before)) {
            lines.forEach(line -> LOG.warn("bad setting in {}", line));
            if (lines.isEmpty()) {
                LOG.info("the configuration {} is valid again", pid);
            }
        }
        problems.put(pid, lines);
    }

    /** The listeners ask for certificates and the member takes users from them. One key says both, unless the member has its own. */
    private Map<String, Object> withCertAuth(Map<String, Object> member) throws IOException {
        boolean unset =
                CheckedConfiguration.text(member.getOrDefault(CERT_AUTH, "")).isBlank();
        Map<String, Object> endpoint = unset ? store.read(Schema.ENDPOINT) : null;
        if (endpoint == null || !Objects.equals(endpoint.get(CERT_AUTH), true)) {
            return member;
        }
        Map<String, Object> completed = new TreeMap<>(member);
        completed.put(CERT_AUTH, true);
        return completed;
    }

    private List<String> apply(String pid, @Nullable Map<String, Object> given) throws IOException {
        Map<String, Object> current = store.read(pid);
        if (given == null) {
            if (current != null) {
                store.delete(pid);
            }
            return List.of();
        }
        if (current != null && same(given, current)) {
            // So it is after bin/etcd, which has checked its flags and writes both.
            return List.of();
        }
        if (schema == null) {
            schema = new Schema();
        }
        CheckedConfiguration checked = new CheckedConfiguration(schema, pid, given);
        List<String> errors = checked.errors();
        boolean accepted = current == null || knownErrors(current).containsAll(errors);
        Map<String, Object> effective = accepted || current == null ? checked.values() : current;
        List<String> lost = new AskedProtections(schema, written).lost(pid, given, effective);
        if (!lost.isEmpty() || (accepted && checked.unprotected())) {
            if (current != null) {
                store.delete(pid);
            }
            return Stream.concat(errors.stream(), lost.stream())
                    .map(error -> error + " (a protection would be missing, so no configuration is in force)")
                    .toList();
        }
        if (accepted) {
            Map<String, Object> values = new TreeMap<>(checked.values());
            if (pid.equals(Schema.ENDPOINT)) {
                PeerCaDirectory.prepare(values, written.getOrDefault(Schema.MEMBER, store.read(Schema.MEMBER)));
                if (makesOwnCertificate(values) && store.isWritten(Schema.ENCRYPTION)) {
                    values.put(ENCRYPTED, true);
                }
            }
            if (!errors.isEmpty()) {
                values.put(KNOWN_ERRORS, errors.toArray(String[]::new));
            }
            Form form = new Form(schema, pid);
            if (current == null || !same(form.withoutUnset(values), form.withoutUnset(current))) {
                store.write(pid, values);
            }
        }
        String outcome = accepted ? " (the other keys are applied)" : " (the previous configuration stays in force)";
        List<String> found = new ArrayList<>();
        errors.forEach(error -> found.add(error + outcome));
        found.addAll(checked.warnings());
        return found;
    }

    private static boolean makesOwnCertificate(Map<String, Object> endpoint) {
        return Objects.equals(endpoint.get("auto-tls"), true) || Objects.equals(endpoint.get("peer-auto-tls"), true);
    }

    private static List<String> knownErrors(Map<String, Object> effective) {
        return effective.get(KNOWN_ERRORS) instanceof String[] errors ? List.of(errors) : List.of();
    }

    private static boolean same(Map<String, Object> a, Map<String, Object> b) {
        return a.size() == b.size()
                && a.entrySet().stream().allMatch(entry -> Objects.deepEquals(entry.getValue(), b.get(entry.getKey())));
    }
}
