package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.os.FailureText;
import dev.quoin.os.Text;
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
import java.util.Set;
import java.util.TreeMap;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/**
 * A configuration file, YAML or JSON, with etcd's keys in any letter case: a flag's name, or names with dots between for those
 * that are nested. {@link YamlValue} reads the values.
 */
final class ConfigFile {
    /** Something in the file that has no effect, or probably another one than its writer meant. */
    record Warning(String message, String key) {}

    private static final int BYTES_MAX = 1 << 20;
    private static final BigDecimal NANOS_PER_MILLI = BigDecimal.valueOf(1_000_000);

    /** The keys of etcd for which there is no flag. */
    private static final Set<String> WITHOUT_EFFECT = Set.of(
            "client-transport-security.skip-client-san-verification",
            "discovery-config.client.max-recv-bytes",
            "discovery-config.client.max-request-bytes",
            "grpc-additional-server-options");

    private final Path path;
    private final Settings settings;
    private final Map<String, Flag> flags = new HashMap<>();
    private final List<Warning> warnings = new ArrayList<>();

    ConfigFile(Path path, Settings settings) {
        this.path = path;
        this.settings = settings;
        for (Flag flag : settings.table().all()) {
            if (!flag.key().isEmpty()) {
                flags.put(flag.key().toLowerCase(Locale.ROOT), flag);
            }
        }
        // These fields of etcd's have no JSON tag, so it reads them by their names in Go.
        flags.put("clienttlsinfo.crlfile", settings.table().get("client-crl-file"));
        flags.put("peertlsinfo.crlfile", settings.table().get("peer-crl-file"));
    }

    /** Reads the file into the settings, which must have no explicit values. */
    List<Warning> read() throws Refusal {
        try {
            List<Node> documents = new ArrayList<>();
            Node root = YamlDocument.parse(text(), documents::add, this::warnOfLaterDocument);
            if (root instanceof MappingNode mapping) {
                read(mapping, "");
            } else if (root != null && !YamlScalar.isNull(root)) {
                throw invalid("file", root, "expected a YAML mapping, with lines such as \"name: m1\"");
            }
            for (Node document : documents) {
                new FileProtections(path, settings, flags).check(document);
            }
        } catch (YAMLException e) {
            throw new Refusal(Form.VERIFY, "error converting YAML to JSON: yaml: " + reason(e));
        }
        if (settings.number("self-signed-cert-validity") == 0) {
            // In etcd's file, and only there, 0 stands for the default.
            settings.forget("self-signed-cert-validity");
        }
        return warnings;
    }

    /** Without the excerpt of the file that SnakeYAML adds: it may hold a password. */
    private static String reason(YAMLException e) {
        if (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return "line " + (marked.getProblemMark().getLine() + 1) + ": " + marked.getProblem();
        }
        return String.valueOf(e.getMessage()).replaceAll("\\s+", " ").strip();
    }

    private String text() throws Refusal {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new Refusal(Form.VERIFY, "read " + path + ": a configuration file may have at most 1 MiB");
            }
            return Text.decode(bytes);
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
        YamlDocument.repeatedKeys(mapping).forEach(key -> warnOfRepetition(prefix + key));
        for (Map.Entry<String, Node> entry : new TreeMap<>(YamlDocument.entries(mapping)).entrySet()) {
            String key = prefix + entry.getKey().toLowerCase(Locale.ROOT);
            Flag flag = entry.getKey().contains(".") ? null : flags.get(key);
            Node value = entry.getValue();
            if (YamlScalar.isNull(value)) {
                continue;
            }
            if (flag != null) {
                give(flag, key, value);
            } else if (flags.keySet().stream().noneMatch(known -> known.startsWith(key + "."))) {
                warnings.add(new Warning(whyIgnored(key), prefix + entry.getKey()));
            } else if (value instanceof MappingNode nested) {
                read(nested, key + ".");
            } else {
                throw invalid(key, value, "expected a mapping: indented lines of the form \"key: value\"");
            }
        }
    }

    private String whyIgnored(String key) {
        if (WITHOUT_EFFECT.contains(key)) {
            return "key in the configuration file is not acted on by Quoin, ignoring";
        }
        Flag meant = flags.getOrDefault(key, settings.table().find(key));
        return "unknown key in the configuration file, ignoring"
                + (meant == null || meant.key().isEmpty() ? "" : "; write " + nested(meant.key()));
    }

    /** Returns {@code a: {b: VALUE}} for {@code a.b}. */
    static String nested(String key) {
        String[] parts = key.split("\\.", 2);
        return parts[0] + ": " + (parts.length == 1 ? "VALUE" : "{" + nested(parts[1]) + "}");
    }

    private void give(Flag flag, String key, Node node) throws Refusal {
        Object value;
        try {
            value = new YamlValue(flag, settings).read(node);
        } catch (FlagValueException e) {
            // etcd reads URLs without its usual error path.
            throw flag.kind() == Kind.URLS || flag.kind() == Kind.ORIGINS
                    ? new Refusal(Form.RAW, "unexpected error setting up " + key + ": " + e.getMessage())
                    : invalid(key, node, String.valueOf(e.getMessage()));
        }
        if (value == null) {
            return;
        }
        if (settings.isExplicit(flag.name())) {
            warnOfRepetition(key);
        }
        if (flag.kind() == Kind.DURATION && isBelowAMillisecond(node)) {
            warnings.add(new Warning(
                    "a duration without a unit is in nanoseconds in the configuration file; add a unit, as in 5s",
                    key));
        }
        settings.give(flag, value);
    }

    private static boolean isBelowAMillisecond(Node node) {
        return node instanceof ScalarNode scalar
                && YamlScalar.value(scalar) instanceof BigDecimal nanos
                && nanos.signum() > 0
                && nanos.compareTo(NANOS_PER_MILLI) < 0;
    }

    private void warnOfLaterDocument() {
        warnings.add(new Warning(
                "only the first YAML document of the configuration file is read, ignoring the rest; remove the line that ends it",
                "---"));
    }

    private void warnOfRepetition(String key) {
        warnings.add(new Warning("the configuration file has a setting twice, ignoring one of its values", key));
    }

    private Refusal invalid(String what, Node node, String reason) {
        return new Refusal(
                Form.VERIFY,
                path + ", line " + (node.getStartMark().getLine() + 1) + ": invalid " + what + ": " + reason);
    }
}
