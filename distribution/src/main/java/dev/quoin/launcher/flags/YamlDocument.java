package dev.quoin.launcher.flags;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.scanner.ScannerException;

/**
 * The first document of a YAML file, with the syntax that etcd's reader accepts:
 * tabs anywhere but in the indentation of a block. Scalars stay text; {@link YamlScalar} types them.
 */
final class YamlDocument {
    private static final int MERGE_DEPTH_MAX = 16;
    private static final int TAB_RUNS_MAX = 5_000;
    /** A line's indentation, and its key with the blanks after it. */
    private static final Pattern LINE_START = Pattern.compile("(?m)^[\\h-]*+(?:[\\w.\"-]++:\\h*+)?");

    private YamlDocument() {}

    /**
     * The root node, or null for a file without a document. Throws {@link YAMLException} where it is no YAML.
     *
     * @param each receives every document that can be parsed
     * @param onMore runs if a later document has content, which etcd ignores even if it is no YAML
     */
    static @Nullable Node parse(String content, Consumer<Node> each, Runnable onMore) {
        StringBuilder text = new StringBuilder(withPlainSpaces(content));
        List<ScannerException> indentingTabs = new ArrayList<>();
        for (int runs = 0; ; runs++) {
            try {
                refuseInBlocks(indentingTabs, text.toString());
                Iterator<Node> documents =
                        new Yaml().composeAll(new StringReader(text.toString())).iterator();
                Node root = documents.hasNext() ? documents.next() : null;
                if (root != null) {
                    each.accept(root);
                }
                if (hasContent(documents, each)) {
                    onMore.run();
                }
                return root;
            } catch (ScannerException e) {
                if (runs == TAB_RUNS_MAX || indentingTabs.contains(e) || !replaceTabs(text, e, indentingTabs)) {
                    throw e;
                }
            } catch (NumberFormatException e) {
                // SnakeYAML's, for an escape that the file's end cuts off, or that exceeds an int.
                throw new YAMLException("found an invalid hexadecimal escape in quoted text", e);
            }
        }
    }

    private static boolean hasContent(Iterator<Node> documents, Consumer<Node> each) {
        try {
            boolean content = false;
            while (documents.hasNext()) {
                Node document = documents.next();
                each.accept(document);
                content |= !document.getTag().equals(Tag.NULL);
            }
            return content;
        } catch (YAMLException | NumberFormatException e) {
            return true;
        }
    }

    /** The entries of a mapping, merge keys applied; of a repeated key the last value wins. */
    static Map<String, Node> entries(MappingNode mapping) {
        Map<String, Node> entries = new LinkedHashMap<>();
        addEntries(mapping, entries, 0);
        return entries;
    }

    /** The keys that a mapping itself has more than once. */
    static Set<String> repeatedKeys(MappingNode mapping) {
        Set<String> seen = new HashSet<>();
        Set<String> repeated = new TreeSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getKeyNode() instanceof ScalarNode key
                    && !key.getTag().equals(Tag.MERGE)
                    && !seen.add(key.getValue())) {
                repeated.add(key.getValue());
            }
        }
        return repeated;
    }

    private static void addEntries(Node node, Map<String, Node> entries, int depth) {
        if (!(node instanceof MappingNode mapping) || depth > MERGE_DEPTH_MAX) {
            throw new YAMLException("map merge requires map or sequence of maps as the value");
        }
        for (NodeTuple entry : mapping.getValue()) {
            Node value = entry.getValueNode();
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                List<Node> merged = value instanceof SequenceNode list ? list.getValue() : List.of(value);
                for (int i = merged.size() - 1; i >= 0; i--) {
                    addEntries(merged.get(i), entries, depth + 1);
                }
            } else if (entry.getKeyNode() instanceof ScalarNode key) {
                entries.put(key.getValue(), value);
            } else {
                int line = entry.getKeyNode().getStartMark().getLine() + 1;
                throw new YAMLException("line " + line + ": invalid map key; is a {{template}} variable left unset?");
            }
        }
    }

    /** SnakeYAML stops at a tab between tokens: turns that run of tabs into spaces. False for any other error. */
    private static boolean replaceTabs(StringBuilder text, ScannerException error, List<ScannerException> indenting) {
        Mark mark = error.getProblemMark();
        int at = mark == null ? text.length() : text.offsetByCodePoints(0, mark.getIndex());
        if (at >= text.length() || text.charAt(at) != '\t') {
            return false;
        }
        int end = at;
        while (end < text.length() && (text.charAt(end) == '\t' || text.charAt(end) == ' ')) {
            text.setCharAt(end++, ' ');
        }
        boolean content = end < text.length() && "#\r\n".indexOf(text.charAt(end)) < 0;
        if (content && text.substring(text.lastIndexOf("\n", at) + 1, at).isBlank()) {
            indenting.add(error);
        }
        return true;
    }

    /** A tab may indent a line only inside {@code {...}} or {@code [...]}, where indentation has no meaning. */
    private static void refuseInBlocks(List<ScannerException> indentingTabs, String text) {
        if (indentingTabs.isEmpty()) {
            return;
        }
        ScannerException tab = indentingTabs.get(indentingTabs.size() - 1);
        String before = text.substring(
                0, text.offsetByCodePoints(0, tab.getProblemMark().getIndex()));
        try {
            // What precedes the tab is complete YAML unless a bracket is still open.
            for (Event event : new Yaml().parse(new StringReader(before))) {
                if (event.is(Event.ID.StreamEnd)) {
                    break;
                }
            }
        } catch (YAMLException bracketOpen) {
            return;
        }
        throw tab;
    }

    /** Text from a web page has no-break spaces, which YAML would take for part of a key. */
    private static String withPlainSpaces(String text) {
        return LINE_START.matcher(text).replaceAll(start -> start.group().replaceAll("[\\h&&[^\\t]]", " "));
    }
}
