package dev.quoin.config;

import dev.quoin.client.Keys;
import dev.quoin.os.Text;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParsingException;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.felix.cm.json.io.Configurations;

/**
 * One configuration in the JSON of the OSGi Configurator.
 *
 * <p>A configuration with the property {@code felix.fileinstall.filename} is refused.
 *
 * @param force whether it replaces a configuration that was made locally
 */
record JsonConfiguration(String text, Map<String, Object> properties, boolean force) {
    static final int CHARACTERS_MAX = 256 << 10;
    static final int PROPERTIES_MAX = 1000;

    /** File Install and Karaf would write the configuration to the file that it names. */
    private static final String FILE_NAME = "felix.fileinstall.filename";

    /** An unclosed one takes the rest of the text, so that nothing is scanned twice. */
    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"?|//[^\r\n]*+|/\\*.*?(?:\\*/|\\z)", Pattern.DOTALL);

    static String decode(byte[] value) throws InvalidConfigurationException {
        try {
            return Text.decode(value);
        } catch (IOException e) {
            throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
        }
    }

    static JsonConfiguration parse(String text) throws InvalidConfigurationException {
        if (text.length() > CHARACTERS_MAX) {
            throw new InvalidConfigurationException("it has more than " + CHARACTERS_MAX + " characters");
        }
        JsonObject object = object(text);
        if (object.size() > PROPERTIES_MAX) {
            throw new InvalidConfigurationException("it has more than " + PROPERTIES_MAX + " properties");
        }
        Map<String, Object> properties = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Map.Entry<String, JsonValue> entry : object.entrySet()) {
            if (entry.getKey().startsWith(":configurator:")) {
                continue;
            }
            int before = properties.size();
            properties.putAll(convert(entry.getKey(), entry.getValue()));
            if (properties.size() == before) {
                throw invalid(
                        entry.getKey(), "appears twice; names that differ only in case are the same, so keep one");
            }
        }
        if (properties.containsKey(FILE_NAME) || properties.containsKey("")) {
            throw invalid(properties.containsKey("") ? "" : FILE_NAME, "is not allowed; remove it");
        }
        return new JsonConfiguration(
                text, properties, object.getString(":configurator:policy", "").equals("force"));
    }

    private static JsonObject object(String text) throws InvalidConfigurationException {
        String json = withoutComments(text);
        try (JsonParser parser = Json.createParser(new StringReader(json))) {
            parser.next();
            JsonObject object = parser.getObject();
            // Throws if there is more text, as after a stray brace.
            parser.hasNext();
            return object;
        } catch (JsonParsingException e) {
            throw new InvalidConfigurationException(
                    "it is not a JSON object; see line " + e.getLocation().getLineNumber());
        } catch (RuntimeException e) {
            throw new InvalidConfigurationException("it is not a JSON object, or is nested too deeply");
        }
    }

    /** Keeps the line numbers. The library's own reader fails on long comments, and on strings that end in a backslash. */
    private static String withoutComments(String text) {
        return STRING_OR_COMMENT
                .matcher(text)
                .replaceAll(
                        found -> found.group().startsWith("/") ? found.group().replaceAll("[^\n]", " ") : "$0");
    }

    /** One property at a time, to name the one at fault: the library's messages hold values. */
    private static Map<String, Object> convert(String name, JsonValue value) throws InvalidConfigurationException {
        Map<String, Object> converted;
        try {
            converted = Configurations.buildReader()
                    .build(Json.createObjectBuilder().add(name, value).build())
                    .readConfiguration();
        } catch (IOException | RuntimeException e) {
            throw invalid(name, "has an unknown type, or a value that does not fit it");
        }
        if (converted == null) {
            throw invalid(name, "is null; give it a value, or remove it");
        }
        if (!converted.values().stream().allMatch(result -> ConvertedValues.match(value, result))) {
            throw invalid(name, "has a value that does not fit its type");
        }
        return converted;
    }

    private static InvalidConfigurationException invalid(String name, String reason) {
        return new InvalidConfigurationException("the property " + Keys.quoted(Keys.of(name)) + " " + reason);
    }

    @Override
    public String toString() {
        return "a configuration of " + properties.size() + " properties";
    }
}
