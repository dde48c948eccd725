package dev.quoin.ctl.deploy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Sample;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.TrialSettings;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.Spaces;
import dev.quoin.os.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * The YAML file that an operator applies. Every scalar stays text, as in a {@code .cfg} file.
 *
 * @param cluster the cluster for which the file is meant, or the empty string for any
 * @param jars the path of each bundle's jar by its hash
 */
record DeploymentFile(String cluster, Content content, Map<String, Path> jars, TrialSettings trial) {
    private static final int BYTES_MAX = 1 << 20;
    private static final List<String> FIELDS = List.of(
            "bundles", "configurations", "required-filters", "engine", "cluster", "trial", "step-timeout", "samples");
    /** Matches the blanks that belong to a line's syntax: at its beginning, around its first colon, and at its end. */
    private static final Pattern SYNTAX = Pattern.compile("(?m)^[\\h-]*+(?:[^\\n:\"']*+:\\h*+)?|(?<!\\h)\\h++(?=#|$)");

    private static final Pattern NAME_SEPARATOR = Pattern.compile("[," + Spaces.ANY + "]++");

    static DeploymentFile read(Path file) throws DeployException, IOException {
        try {
            if (Files.isDirectory(file)) {
                throw new DeployException("it is a directory; give the deployment's YAML file");
            }
            try (InputStream in = Files.newInputStream(file)) {
                return parse(in.readNBytes(BYTES_MAX + 1), file);
            }
        } catch (DeployException e) {
            throw new DeployException(file + ": " + e.reason(), e);
        }
    }

    /** Parses the bytes of {@code file}, relative to which the jars are found. */
    static DeploymentFile parse(byte[] bytes, Path file) throws DeployException {
        Node root = compose(decode(bytes));
        if (!(root instanceof MappingNode)) {
            throw new DeployException("it is not a deployment, which has some of the fields "
                    + String.join(", ", FIELDS) + "; to remove everything, write 'bundles: []'");
        }
        Map<String, Node> fields = mapping(root, "the file", FIELDS);
        Map<String, Path> jars = new HashMap<>();
        List<Artifact> bundles = new ArrayList<>();
        for (Node item : sequence(fields.get("bundles"))) {
            bundles.add(bundle(item, file, jars));
        }
        bundles.sort(Comparator.comparing(Artifact::name));
        Map<String, Map<String, Setting>> configurations = new TreeMap<>();
        for (Map.Entry<String, Node> pid : mapping(fields.get("configurations"), "configurations", List.of())
                .entrySet()) {
            Map<String, Setting> properties = new TreeMap<>();
            for (Map.Entry<String, Node> property :
                    mapping(pid.getValue(), pid.getKey(), List.of()).entrySet()) {
                properties.put(property.getKey(), setting(property.getKey(), property.getValue()));
            }
            configurations.put(pid.getKey(), properties);
        }
        List<String> required = requiredFilters(fields.get("required-filters"));
        Content content = new Content(bundles, configurations, required, text(fields.get("engine"), "engine"));
        content.validate();
        return new DeploymentFile(text(fields.get("cluster"), "cluster"), content, jars, trial(fields));
    }

    /** Each item may hold several names, as the flag does. YAML turns the line breaks of most values into spaces. */
    private static List<String> requiredFilters(@Nullable Node node) throws DeployException {
        return texts(node, "a required filter").stream()
                .flatMap(item -> NAME_SEPARATOR.splitAsStream(Spaces.strip(item)))
                .distinct()
                .sorted()
                .toList();
    }

    private static TrialSettings trial(Map<String, Node> fields) throws DeployException {
        List<Sample> samples = new ArrayList<>();
        for (Node item : sequence(fields.get("samples"))) {
            samples.add(sample(item));
        }
        TrialSettings trial = new TrialSettings(
                millis(fields, "trial", TrialSettings.DEFAULT.millis()),
                millis(fields, "step-timeout", TrialSettings.DEFAULT.stepMillis()),
                samples);
        trial.validate();
        return trial;
    }

    private static long millis(Map<String, Node> fields, String name, long absent) throws DeployException {
        Node node = fields.get(name);
        if (node == null) {
            return absent;
        }
        try {
            return GoDuration.parse(text(node, name)).toMillis();
        } catch (FlagValueException e) {
            throw at(node, name + " must be a duration with its unit, such as 30s or 2m");
        }
    }

    private static Sample sample(Node item) throws DeployException {
        Map<String, Node> fields =
                mapping(item, "a sample", List.of("put", "get", "del", "value", "prefix", "user", "expect"));
        List<Sample.Method> methods = Stream.of(Sample.Method.values())
                .filter(method -> fields.containsKey(method.name()))
                .toList();
        String expect = text(fields.get("expect"), "expect");
        String prefix = text(fields.get("prefix"), "prefix").toLowerCase(Locale.ROOT);
        if (methods.size() != 1) {
            throw at(item, "a sample needs exactly one of 'put', 'get' and 'del', with its key");
        } else if (!expect.matches("pass|refuse")) {
            throw at(item, "a sample needs 'expect: pass' or 'expect: refuse'");
        } else if (!prefix.matches("|true|false")) {
            throw at(item, "prefix must be true or false");
        }
        Sample.Method method = methods.get(0);
        String key = text(fields.get(method.name()), "a sample's key");
        if (fields.containsKey(method == Sample.Method.PUT ? "prefix" : "value")) {
            throw at(item, "only 'put' takes a value, and only 'get' and 'del' take a prefix");
        } else if (key.isEmpty() && !prefix.equals("true")) {
            throw at(item, "a sample's key may be empty only with 'prefix: true'");
        }
        return new Sample(
                method,
                key,
                text(fields.get("value"), "value"),
                prefix.equals("true"),
                text(fields.get("user"), "user"),
                expect.equals("refuse"));
    }

    private static String decode(byte[] bytes) throws DeployException {
        if (bytes.length > BYTES_MAX) {
            throw new DeployException("it is larger than 1 MiB; give the YAML file that lists the jars");
        }
        try {
            // Files that were joined have a byte order mark in the middle.
            return Text.decode(bytes).replace("\uFEFF", "").replaceAll("\r+\n?", "\n");
        } catch (IOException e) {
            throw new DeployException(e.getMessage() + ", or give the YAML file that lists the jars", e);
        }
    }

    /** Text that was copied from a web page has no-break spaces, and editors insert tabs, where YAML needs spaces. */
    private static @Nullable Node compose(String text) throws DeployException {
        try {
            try {
                return new Yaml().compose(new StringReader(withSpaces(text, "[\\h&&[^\\t]]", " ")));
            } catch (YAMLException mayBeTabs) {
                return new Yaml().compose(new StringReader(withSpaces(withSpaces(text, "\\t", "    "), "\\h", " ")));
            }
        } catch (MarkedYAMLException e) {
            // The exception's own message quotes the line, which may be part of a key file that was given by mistake.
            throw new DeployException(
                    (e.getProblemMark() == null
                                    ? ""
                                    : "line " + (e.getProblemMark().getLine() + 1) + ": ") + "invalid YAML: "
                            + e.getProblem(),
                    e);
        } catch (YAMLException | IllegalArgumentException e) {
            throw new DeployException("invalid YAML: " + e.getMessage(), e);
        }
    }

    private static String withSpaces(String text, String blank, String spaces) {
        return SYNTAX.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(found.group().replaceAll(blank, spaces)));
    }

    private static Artifact bundle(Node item, Path file, Map<String, Path> jars) throws DeployException {
        Map<String, Node> fields =
                item instanceof ScalarNode ? Map.of("jar", item) : mapping(item, "a bundle", List.of("jar", "sha256"));
        String path = text(fields.get("jar"), "jar");
        String expected = text(fields.get("sha256"), "sha256");
        try {
            if (path.isEmpty()) {
                throw new DeployException("a bundle needs the path of its jar in the field 'jar'");
            }
            Path jar = file.resolveSibling(path.replace('\\', '/'));
            Artifact bundle = Artifact.of(jar);
            if (!expected.isEmpty() && !expected.equalsIgnoreCase(bundle.sha256())) {
                throw new DeployException(jar + " has changed: its SHA-256 is " + bundle.sha256() + ", not " + expected
                        + "; use the original jar, or update its 'sha256' if the change is intended");
            }
            jars.put(bundle.sha256(), jar);
            return bundle;
        } catch (DeployException | InvalidPathException e) {
            throw at(item, String.valueOf(e.getMessage()));
        }
    }

    private static Setting setting(String name, Node value) throws DeployException {
        if (value instanceof SequenceNode) {
            return new Setting(Setting.Kind.LIST, texts(value, "an item of " + name));
        } else if (value instanceof ScalarNode) {
            return new Setting(Setting.Kind.TEXT, List.of(text(value, name)));
        }
        Map<String, Node> source = mapping(value, "the property " + name, List.of("file", "env"));
        if (source.size() != 1) {
            throw at(value, "the property " + name + " needs either 'file' or 'env'");
        }
        return new Setting(
                source.containsKey("file") ? Setting.Kind.FILE : Setting.Kind.ENV,
                List.of(text(source.values().iterator().next(), name)));
    }

    /** Returns a mapping's entries. If {@code known} is not empty, it lists the permitted keys. */
    private static Map<String, Node> mapping(@Nullable Node node, String what, List<String> known)
            throws DeployException {
        // Config Admin ignores the case of properties.
        Map<String, Node> entries = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        if (node == null || node.getTag().equals(Tag.NULL)) {
            return entries;
        }
        if (!(node instanceof MappingNode mapping)) {
            throw at(node, what + " must consist of lines of the form 'name: value'");
        }
        for (NodeTuple entry : mapping.getValue()) {
            String key = text(entry.getKeyNode(), "a name in " + what);
            if (!known.isEmpty() && !known.contains(key)) {
                throw at(
                        entry.getKeyNode(),
                        "unknown field \"" + key + "\"; " + what + " takes " + String.join(", ", known));
            } else if (key.isEmpty() || key.equals("<<")) {
                throw at(entry.getKeyNode(), "empty names and merge keys are not supported");
            } else if (entries.put(key, entry.getValueNode()) != null) {
                throw at(entry.getKeyNode(), "\"" + key + "\" appears twice in " + what);
            }
        }
        return entries;
    }

    /** A single item counts as a list of one. */
    private static List<Node> sequence(@Nullable Node node) {
        if (node == null || node.getTag().equals(Tag.NULL)) {
            return List.of();
        }
        return node instanceof SequenceNode list ? list.getValue() : List.of(node);
    }

    private static List<String> texts(@Nullable Node node, String what) throws DeployException {
        List<String> texts = new ArrayList<>();
        for (Node item : sequence(node)) {
            texts.add(text(item, what));
        }
        return texts;
    }

    private static String text(@Nullable Node node, String what) throws DeployException {
        if (node == null) {
            return "";
        }
        if (!(node instanceof ScalarNode scalar)) {
            throw at(node, what + " must be a single value");
        }
        if (scalar.isPlain() && scalar.getValue().matches("[\\p{Pi}\u201E].*[\\p{Pi}\\p{Pf}]")) {
            throw at(node, "the value has typographic quotes; write straight ones");
        }
        return scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue();
    }

    private static DeployException at(Node node, String problem) {
        return new DeployException("line " + (node.getStartMark().getLine() + 1) + ": " + problem);
    }
}
