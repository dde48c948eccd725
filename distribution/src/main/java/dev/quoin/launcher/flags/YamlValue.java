package dev.quoin.launcher.flags;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.flags.Spaces;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.ListSyntax;
import dev.quoin.settings.flags.Settings;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * The value of one flag in a configuration file, written as etcd's file has it or as on the command line. Where text is
 * expected, any scalar is taken literally. Errors show no text value, since it may be a secret.
 */
final class YamlValue {
    private final Flag flag;
    private final Settings settings;

    YamlValue(Flag flag, Settings settings) {
        this.flag = flag;
        this.settings = settings;
    }

    /** Returns null if the value leaves the default in force. */
    @Nullable
    Object read(Node node) throws FlagValueException {
        if (flag.name().equals("oidc-issuers")) {
            return issuers(node);
        }
        Optional<ListSyntax> syntax = ListSyntax.of(flag.name(), flag.kind());
        if (syntax.isPresent()) {
            return list(syntax.get(), node);
        }
        String text = text(node);
        if (flag.kind() == Kind.STRING) {
            return text;
        }
        try {
            return text.isEmpty() ? null : typed(YamlScalar.value((ScalarNode) node), Spaces.strip(text));
        } catch (FlagValueException | ArithmeticException e) {
            throw new FlagValueException("expected " + form() + ", but got " + Quoted.text(text));
        }
    }

    private Object typed(@Nullable Object value, String text) throws FlagValueException {
        if (flag.kind() == Kind.BOOL && value instanceof Boolean) {
            return value;
        }
        if (flag.kind() == Kind.CHOICE || !(value instanceof BigDecimal number)) {
            return flag.parse(text);
        }
        return flag.kind() == Kind.DURATION
                ? (Object) GoDuration.millisOfNanos(BigDecimal.valueOf(number.longValueExact()))
                : flag.parse(number.toBigIntegerExact().toString());
    }

    private @Nullable Object list(ListSyntax syntax, Node node) throws FlagValueException {
        List<String> elements = new ArrayList<>();
        for (Node item : items(node)) {
            if (syntax == ListSyntax.PAIRS && item instanceof MappingNode mapping) {
                elements.addAll(syntax.split(String.join(",", pairs(mapping))));
            } else if (syntax == ListSyntax.TEXTS && node instanceof SequenceNode) {
                // As in etcd, such an element may have commas.
                elements.add(YamlScalar.isNull(item) ? "" : text(item));
            } else if (!YamlScalar.isNull(item)) {
                elements.addAll(syntax.split(text(item)));
            }
        }
        boolean names = flag.kind() == Kind.STRINGS || flag.kind() == Kind.NAMES;
        if (names
                && syntax == ListSyntax.TEXTS
                && isFolded(node)
                && String.join("", elements).contains(" ")) {
            throw new FlagValueException(
                    "a line break may be a space or the end of an element here; write a list such as [first, second]");
        }
        if (elements.isEmpty()) {
            return flag.kind() == Kind.STRING && node instanceof ScalarNode ? "" : null;
        }
        return names && node instanceof SequenceNode ? elements : settings.parse(flag, String.join(",", elements));
    }

    /** Each item is one issuer: its options as on the command line, or as a mapping. */
    private String issuers(Node node) throws FlagValueException {
        List<String> issuers = new ArrayList<>();
        for (Node item : items(node)) {
            if (item instanceof MappingNode mapping) {
                issuers.add(String.join(",", pairs(mapping)));
            } else if (!YamlScalar.isNull(item)) {
                issuers.add(text(item));
            }
        }
        return String.join(";", issuers);
    }

    /** Returns {@code name=value} for each entry, and for each item of an entry that has a list. */
    private List<String> pairs(MappingNode mapping) throws FlagValueException {
        List<String> pairs = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            for (Node item : items(entry.getValueNode())) {
                pairs.add(text(entry.getKeyNode()) + "=" + text(item));
            }
        }
        return pairs;
    }

    private static List<Node> items(Node node) {
        return node instanceof SequenceNode sequence ? sequence.getValue() : List.of(node);
    }

    /** Returns whether YAML may have turned line breaks of the node into spaces. */
    private static boolean isFolded(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.getScalarStyle() != ScalarStyle.LITERAL
                && node.getStartMark().getLine() != node.getEndMark().getLine();
    }

    private String text(Node node) throws FlagValueException {
        if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        if (node instanceof MappingNode mapping) {
            // Refuses an unexpanded {{template}} by its name.
            YamlDocument.entries(mapping);
        }
        throw new FlagValueException(
                "expected " + form() + ", but got " + (node instanceof MappingNode ? "a mapping" : "a list"));
    }

    private String form() {
        Optional<ListSyntax> syntax = ListSyntax.of(flag.name(), flag.kind());
        if (syntax.isPresent()) {
            return "a list such as " + (syntax.get() == ListSyntax.PAIRS ? "[a=first, b=second]" : "[first, second]");
        }
        return switch (flag.kind()) {
            case BOOL -> "true or false";
            case INT -> "a whole number, without a unit";
            case UINT -> "a whole number of at least 0, without a unit";
            case UINT32 -> "a whole number from 0 to 4294967295";
            case DURATION -> "a duration such as 500ms, 5s or 12h";
            case CHOICE -> "one of " + String.join(", ", flag.choices());
            default -> "text, in single quotes if it begins with { or [";
        };
    }
}
