package dev.quoin.launcher.flags;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.Tag;

/** The type of a scalar by the rules of etcd's YAML reader, which has no dates and no sexagesimal numbers. */
final class YamlScalar {
    private static final Set<String> NULL = Set.of("", "~", "null", "Null", "NULL");
    private static final Set<String> TRUE =
            Set.of("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON");
    private static final Set<String> FALSE =
            Set.of("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF");
    private static final Pattern INTEGER = Pattern.compile("([-+]?)(?:0x([0-9a-f]+)|0b([01]+)|0o?([0-7]+)|([0-9]+))");
    private static final int[] RADIX_BY_GROUP = {0, 0, 16, 2, 8, 10};
    private static final Pattern FLOAT = Pattern.compile("[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)(e[-+]?[0-9]{1,3})?");

    private YamlScalar() {}

    static boolean isNull(Node node) {
        return node instanceof ScalarNode scalar && value(scalar) == null;
    }

    /** Null, a {@link Boolean}, a {@link BigDecimal} or a {@link String}. */
    static @Nullable Object value(ScalarNode node) {
        String text = node.getValue();
        if (!node.isPlain() && node.getTag().equals(Tag.STR)) {
            return text;
        }
        if (NULL.contains(text)) {
            return null;
        }
        if (TRUE.contains(text) || FALSE.contains(text)) {
            return TRUE.contains(text);
        }
        String digits = text.startsWith("_") ? text : text.replace("_", "").toLowerCase(Locale.ROOT);
        Matcher integer = INTEGER.matcher(digits);
        if (integer.matches()) {
            int group = 2;
            while (integer.group(group) == null) {
                group++;
            }
            return new BigDecimal(new BigInteger(integer.group(1) + integer.group(group), RADIX_BY_GROUP[group]));
        }
        return FLOAT.matcher(digits).matches() ? new BigDecimal(digits) : text;
    }
}
