package dev.quoin.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** SHA-256 of a configuration. Config Admin and the state file keep these digests, so their input is a stored format. */
final class Digests {
    /** What Config Admin sets by itself, in lower case, and the property that holds the digest. */
    private static final Set<String> IGNORED =
            Set.of("service.pid", "service.factorypid", "service.bundlelocation", LocalConfigurations.MARK);

    private Digests() {}

    /** Independent of the order and the case of names, and of the class of a collection, which Config Admin does not keep. */
    static String of(Map<String, ?> properties) {
        Map<String, Object> sorted = new TreeMap<>();
        properties.forEach((name, value) -> sorted.put(name.toLowerCase(Locale.ROOT), value));
        sorted.keySet().removeAll(IGNORED);
        StringBuilder text = new StringBuilder();
        sorted.forEach((name, value) -> {
            text.append(name.length()).append(':').append(name);
            for (Object element : ConvertedValues.elements(value)) {
                String typed = element == null ? "" : element.getClass().getSimpleName() + " " + element;
                text.append(',').append(typed.length()).append(':').append(typed);
            }
            text.append(';');
        });
        return of(text.toString());
    }

    static String of(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }
}
