package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.launcher.flags.Refusal.Form;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.KeyNames;
import dev.quoin.settings.flags.Protections;
import dev.quoin.settings.flags.Settings;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Checks that each line of a configuration file that asks for one of the {@link Protections} has taken effect. It may have been
 * misspelt, indented wrongly, overridden, or put into a later YAML document.
 */
final class FileProtections {
    private static final String TLS_SECTION = "(client|peer)-transport-security\\.";

    private final Path path;
    private final Settings settings;
    private final Map<String, Flag> flagsByKey;

    /** {@code settings} are those that were read from the file. */
    FileProtections(Path path, Settings settings, Map<String, Flag> flagsByKey) {
        this.path = path;
        this.settings = settings;
        this.flagsByKey = flagsByKey;
    }

    void check(Node document) throws Refusal {
        check(document, "");
    }

    private void check(Node node, String prefix) throws Refusal {
        if (node instanceof SequenceNode list) {
            for (Node item : list.getValue()) {
                checkUnlessTemplate(item, prefix);
            }
        } else if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                if (entry.getKeyNode() instanceof ScalarNode key) {
                    checkEntry(prefix, key, entry.getValueNode());
                    checkUnlessTemplate(
                            entry.getValueNode(), prefix + key.getValue().toLowerCase(Locale.ROOT) + ".");
                }
            }
        }
    }

    /** What has an anchor takes effect where it is used, and may be overridden there on purpose. It can also contain itself. */
    private void checkUnlessTemplate(Node node, String prefix) throws Refusal {
        if (node.getAnchor() == null) {
            check(node, prefix);
        }
    }

    private void checkEntry(String prefix, ScalarNode key, Node value) throws Refusal {
        if (YamlScalar.isNull(value) || value instanceof MappingNode) {
            return;
        }
        String name = key.getValue().toLowerCase(Locale.ROOT);
        Optional<Flag> meant = Optional.ofNullable(flagsByKey.get(prefix + name))
                .or(() -> prefix.contains("peer")
                        ? KeyNames.resembled(settings.table(), "peer-" + name)
                        : Optional.empty())
                .or(() -> KeyNames.resembled(settings.table(), name));
        if (meant.isEmpty() && prefix.matches(TLS_SECTION) && !saysNo(value)) {
            throw refusal(key, "is no TLS setting; correct its spelling, or remove it");
        }
        if (meant.isPresent() && isLost(meant.get(), value)) {
            throw refusal(
                    key,
                    "would have no effect; write it once, in the first YAML document, as "
                            + ConfigFile.nested(meant.get().key()));
        }
    }

    private boolean isLost(Flag flag, Node node) {
        if (!Protections.includes(flag) || new Protections(settings).isImplied(flag)) {
            return false;
        }
        try {
            Object value = new YamlValue(flag, settings).read(node);
            return value != null && Protections.asks(flag, value) && !value.equals(settings.value(flag));
        } catch (FlagValueException e) {
            return true;
        }
    }

    private static boolean saysNo(Node value) {
        return value instanceof ScalarNode scalar
                && (scalar.getValue().isEmpty() || Boolean.FALSE.equals(YamlScalar.value(scalar)));
    }

    private Refusal refusal(ScalarNode key, String reason) {
        return new Refusal(
                Form.VERIFY,
                path + ", line " + (key.getStartMark().getLine() + 1) + ": " + key.getValue() + " " + reason);
    }
}
