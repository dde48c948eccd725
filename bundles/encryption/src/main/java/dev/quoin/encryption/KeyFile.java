package dev.quoin.encryption;

import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.os.SecretFiles;
import dev.quoin.os.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;

/**
 * The keys of the setting {@code encryption-key-file}. The file is read again whenever the current key is asked for, so a serving member follows
 * its changes. A bad change does not stop that member: it keeps every key that it has had, and its status says what the next start would
 * lack. Thread-safe.
 */
@Component(configurationPid = Encryption.PID, configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class KeyFile implements EncryptionKeys {

    static final String SETTING = "encryption-key-file";

    private static final int BYTES_MAX = 64 << 10;
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

    private final String file;
    private final Map<String, SecretKey> known = new HashMap<>();
    private @Nullable KeyList accepted;

    /** Why the file was not accepted when it was last read, or the empty string. */
    private String problem = "";

    /** Takes the path from the configuration, and reads nothing yet. */
    @Activate
    public KeyFile(Map<String, ?> configuration) {
        this.file = String.valueOf(configuration.get(SETTING)).strip();
    }

    @Override
    public synchronized Optional<String> current() throws IOException {
        return read().current();
    }

    @Override
    public synchronized Optional<SecretKey> key(String name) throws IOException {
        if (!known.containsKey(name)) {
            read();
        }
        return Optional.ofNullable(known.get(name));
    }

    /** Returns a sentence for each thing that would stop the next start. */
    synchronized List<String> warnings(Collection<String> needed) throws IOException {
        KeyList list = read();
        Stream<String> missing = needed.stream()
                .filter(name -> !list.keys().containsKey(name))
                .map(name -> "the key " + name + " is still needed; put it back into " + file
                        + ", or the member will not start again");
        return problem.isEmpty()
                ? missing.toList()
                : List.of(problem + ". The member goes on with its keys, but will not start again");
    }

    /** Returns the path as it was given. */
    String name() {
        return file;
    }

    /** Returns whether the key file is this file, or lies in this directory. */
    boolean liesIn(Path other) {
        try {
            return Path.of(file).toRealPath().startsWith(other.toRealPath());
        } catch (IOException gone) {
            return false;
        }
    }

    private KeyList read() throws RefusedException {
        if (file.isEmpty()) {
            // It may be a variable that was not set, so it does not turn encryption off.
            throw new RefusedException(SETTING + " is empty; name the file of keys, or, for a member without"
                    + " encryption, delete the configuration " + Encryption.PID);
        }
        try {
            KeyList list = KeyList.parse(text());
            for (Map.Entry<String, SecretKey> key : list.keys().entrySet()) {
                if (!key.getValue().equals(known.getOrDefault(key.getKey(), key.getValue()))) {
                    throw new IOException("the key " + key.getKey() + " has changed; give a new key a new name");
                }
            }
            known.putAll(list.keys());
            accepted = list;
            problem = "";
        } catch (IOException | InvalidPathException e) {
            problem = "cannot use the encryption key file " + file + ": " + reason(e);
        }
        if (accepted == null) {
            throw new RefusedException(problem);
        }
        return accepted;
    }

    private String text() throws IOException {
        byte[] bytes = SecretFiles.read(Path.of(file), BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new IOException("it is longer than " + (BYTES_MAX >> 10) + " KiB");
        }
        String text = Text.decode(bytes);
        // In UTF-16, appended ASCII is valid text of another script, and can become part of a comment.
        if (!KEY.matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                .results()
                .allMatch(key -> text.contains(key.group()))) {
            throw new IOException("a key was added in another encoding; save it as UTF-8, and add that key again");
        }
        return text;
    }

    private static String reason(Exception failure) {
        if (failure instanceof NoSuchFileException) {
            return "it does not exist";
        }
        return failure instanceof AccessDeniedException ? "permission denied" : String.valueOf(failure.getMessage());
    }
}
