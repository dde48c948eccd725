package dev.quoin.encryption;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * The content of a key file. A message never quotes the file, because a mistake can put a key anywhere in it.
 *
 * @param current the name of the key for new files, which is absent if they are not encrypted
 */
record KeyList(Optional<String> current, Map<String, SecretKey> keys) {

    private static final String CURRENT = "current";
    private static final String NONE = "none";

    /** A name is shorter than a key, so that no key is taken for one and then logged. */
    private static final Pattern LINE = Pattern.compile("([\\w.-]{1,40})\\h*=\\h*([\"']?)([^\\h#]+)\\2\\h*(#.*)?");

    private static final Pattern SKIPPED = Pattern.compile("\\h*(#.*)?");

    /** Unlike {@code Properties}, this refuses a name that is given twice, which would replace a key in silence. */
    static KeyList parse(String text) throws IOException {
        Map<String, SecretKey> keys = new HashMap<>();
        String current = null;
        List<String> lines = text.lines().toList();
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1).strip();
            if (SKIPPED.matcher(line).matches()) {
                continue;
            }
            Matcher parts = LINE.matcher(line);
            if (!parts.matches() || parts.group(1).equals(NONE)) {
                throw new IOException("line " + number + " is not NAME = KEY. A name has up to 40 letters, digits,"
                        + " dots, hyphens or underscores, and is not \"none\"");
            }
            String name = parts.group(1);
            if (name.equals(CURRENT) ? current != null : keys.containsKey(name)) {
                throw new IOException("line " + number + " repeats the name " + name);
            }
            if (name.equals(CURRENT)) {
                current = parts.group(3);
            } else {
                keys.put(name, key(parts.group(3), number));
            }
        }
        if (current == null || !(current.equals(NONE) || keys.containsKey(current))) {
            throw new IOException("it needs the line \"current = NAME\" with the name of one of its keys, or"
                    + " \"current = none\"");
        }
        return new KeyList(Optional.of(current).filter(keys::containsKey), Map.copyOf(keys));
    }

    private static SecretKey key(String base64, int line) throws IOException {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0];
        }
        if (bytes.length != DataKey.BYTES) {
            throw new IOException("the key in line " + line + " is not " + DataKey.BYTES
                    + " bytes in Base64; copy it again from where you keep it, because no other key opens its files."
                    + " Only a key that was never used can be replaced with: openssl rand -base64 32");
        }
        return new SecretKeySpec(bytes, "AES");
    }
}
