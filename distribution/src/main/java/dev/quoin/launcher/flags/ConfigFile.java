package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.os.FailureText;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * A configuration file, YAML or JSON, with etcd's keys in any letter case: a flag's name, or two names with a dot
 * between for those that are nested. Durations are nanoseconds. Where text is expected, any scalar is taken literally.
 */
final class ConfigFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final String UNMARSHAL = "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ";

    private final Path path;
    private final Settings settings;
    private final Map<String, Flag> flags = new HashMap<>();
    private final List<String> unknown = new ArrayList<>();

    ConfigFile(Path path, Settings settings) {
        this.path = path;
        this.settings = settings;
        for (Flag flag : settings.table().all()) {
            if (!flag.key().isEmpty()) {
                flags.put(flag.key().toLowerCase(Locale.ROOT), flag);
            }
        }
    }

    /** Reads the file into the settings, and returns its unknown keys. */
    List<String> read() throws Refusal {
        try {
            Node root = YamlDocument.parse(bytes());
            if (root instanceof MappingNode mapping) {
                read(mapping, "");
            } else if (root != null && !isNull(root)) {
                throw new Refusal(
                        Form.VERIFY,
                        UNMARSHAL + typeOf(root) + " into Go value of type embed.configYAML: " + path
                                + " must be a YAML mapping, with lines such as \"name: m1\"");
            }
            return unknown;
        } catch (YAMLException e) {
            throw new Refusal(Form.VERIFY, "error converting YAML to JSON: yaml: " + reason(e));
        }
    }

    /** Without the excerpt of the file that SnakeYAML adds: it may hold a password. */
    private static String reason(YAMLException e) {
        if (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem();
        }
        return String.valueOf(e.getMessage()).replaceAll("\\s+", " ").strip();
    }

    private byte[] bytes() throws Refusal {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new Refusal(Form.VERIFY, "read " + path + ": a configuration file may have at most 1 MiB");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new Refusal(Form.VERIFY, "open " + path + ": no such file or directory");
        } catch (AccessDeniedException e) {
            throw new Refusal(Form.VERIFY, "open " + path + ": permission denied");
        } catch (IOException e) {
            throw new Refusal(Form.VERIFY, "read " + path + ": " + FailureText.of(e, path));
        }
    }

    /** Reads in sorted key order, as etcd does, so that of two spellings of a key the lower-case one wins. */
    private void read(MappingNode mapping, String prefix) throws Refusal {
        for (Map.Entry<String, Node> entry : new TreeMap<>(YamlDocument.entries(mapping)).entrySet()) {
            String key = prefix + entry.getKey().toLowerCase(Locale.ROOT);
            Flag flag = entry.getKey().contains(".") ? null : flags.get(key);
            Node value = entry.getValue();
            if (isNull(value)) {
                continue;
            }
            if (flag != null) {
                give(flag, value);
            } else if (flags.keySet().stream().noneMatch(known -> known.startsWith(key + "."))) {
                unknown.add(prefix + entry.getKey());
            } else if (value instanceof MappingNode nested) {
                read(nested, key + ".");
            } else {
                throw mismatch(key, typeOf(value), "struct");
            }
        }
    }

    private void give(Flag flag, Node value) throws Refusal {
        try {
            Object converted = converted(flag, value);
            if (converted != null) {
                settings.give(flag, converted);
            }
        } catch (FlagValueException e) {
            // etcd reads these two without its usual error path.
            boolean list = flag.kind() == Kind.URLS || flag.kind() == Kind.ORIGINS;
            String name = flag.name().equals("initial-cluster-state") ? "clusterState" : flag.name();
            throw list
                    ? new Refusal(Form.RAW, "unexpected error setting up " + name + ": " + e.getMessage())
                    : new Refusal(
                            Form.VERIFY,
                            "unexpected " + name + " " + Quoted.text(text(flag, value))
                                    + (flag.kind() == Kind.GATES ? ": " + e.getMessage() : ""));
        }
    }

    /** Returns null if the value leaves the default in force. */
    private @Nullable Object converted(Flag flag, Node node) throws FlagValueException, Refusal {
        Object value = node instanceof ScalarNode scalar ? YamlScalar.value(scalar) : node;
        return switch (flag.kind()) {
            case STRING, BOOLS -> flag.parse(text(flag, node));
            case URLS, ORIGINS, CHOICE, GATES ->
                text(flag, node).isEmpty() ? null : settings.parse(flag, text(flag, node));
            case BOOL -> {
                if (!(value instanceof Boolean)) {
                    throw mismatch(flag.key(), typeOf(node), "bool");
                }
                yield value;
            }
            case UINT, UINT32, INT, DURATION -> number(flag, node, value);
            case STRINGS, NAMES -> list(flag, node);
        };
    }

    private static @Nullable Object list(Flag flag, Node node) throws FlagValueException, Refusal {
        if (node instanceof SequenceNode sequence) {
            List<String> elements = new ArrayList<>();
            for (Node element : sequence.getValue()) {
                elements.add(isNull(element) ? "" : text(flag, element));
            }
            return elements.isEmpty() ? null : elements;
        }
        // The lists that may be separated by commas in files too.
        if (!List.of("host-whitelist", "members").contains(flag.name())) {
            throw mismatch(flag.key(), typeOf(node), "[]string");
        }
        return text(flag, node).isEmpty() ? null : flag.parse(text(flag, node));
    }

    private static String text(Flag flag, Node node) throws Refusal {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        throw mismatch(flag.key(), typeOf(node), "string");
    }

    private static Object number(Flag flag, Node node, @Nullable Object value) throws Refusal {
        String type =
                switch (flag.kind()) {
                    case INT -> "int64";
                    case UINT32 -> "uint32";
                    case DURATION -> "time.Duration";
                    default -> "uint";
                };
        if (!(value instanceof BigDecimal number)) {
            throw mismatch(flag.key(), typeOf(node), type);
        }
        try {
            return flag.kind() == Kind.DURATION
                    ? (Object) GoDuration.millisOfNanos(BigDecimal.valueOf(number.longValueExact()))
                    : flag.parse(number.toBigIntegerExact().toString());
        } catch (FlagValueException | ArithmeticException e) {
            throw mismatch(flag.key(), "number " + text(flag, node), type);
        }
    }

    private static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar && YamlScalar.value(scalar) == null;
    }

    private static String typeOf(Node node) {
        if (node instanceof ScalarNode scalar) {
            Object value = YamlScalar.value(scalar);
            return value instanceof Boolean ? "bool" : value instanceof BigDecimal ? "number" : "string";
        }
        if (node instanceof MappingNode mapping) {
            // Refuses an unexpanded {{template}} by its name.
            YamlDocument.entries(mapping);
            return "object";
        }
        return "array";
    }

    private static Refusal mismatch(String key, String found, String type) {
        return new Refusal(
                Form.VERIFY, UNMARSHAL + found + " into Go struct field configYAML." + key + " of type " + type);
    }
}
