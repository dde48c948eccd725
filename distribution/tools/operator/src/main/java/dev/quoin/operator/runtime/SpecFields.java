package dev.quoin.operator.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.quoin.operator.model.InvalidSpecException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An object in a spec. As in Go, an absent field is empty, zero or false. Errors name the field's path. */
public record SpecFields(JsonNode json, String path) {
    private static final Pattern NAME = Pattern.compile("([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?)?");

    public static SpecFields of(@Nullable JsonNode spec) {
        return new SpecFields(spec == null ? MissingNode.getInstance() : spec, "spec");
    }

    public InvalidSpecException invalid(String field, String problem) {
        return new InvalidSpecException(path + "." + field, problem);
    }

    public SpecFields object(String field) throws InvalidSpecException {
        if (json.hasNonNull(field) && !json.path(field).isObject()) {
            throw invalid(field, "must be an object");
        }
        return new SpecFields(json.path(field), path + "." + field);
    }

    public String text(String field) throws InvalidSpecException {
        if (json.hasNonNull(field) && !json.path(field).isTextual()) {
            throw invalid(field, "must be a string");
        }
        return json.path(field).asText("");
    }

    /** The name of a Kubernetes object, or empty. */
    public String name(String field) throws InvalidSpecException {
        if (!NAME.matcher(text(field)).matches()) {
            throw invalid(
                    field, "is not a valid object name; use at most 253 lower-case letters, digits, hyphens and dots");
        }
        return text(field);
    }

    public boolean flag(String field) throws InvalidSpecException {
        if (json.hasNonNull(field) && !json.path(field).isBoolean()) {
            throw invalid(field, "must be true or false");
        }
        return json.path(field).asBoolean();
    }

    public long number(String field, long max) throws InvalidSpecException {
        JsonNode value = json.path(field);
        if (json.hasNonNull(field)
                && !(value.isIntegralNumber()
                        && value.canConvertToLong()
                        && value.asLong() >= 0
                        && value.asLong() <= max)) {
            throw invalid(field, "must be an integer between 0 and " + max);
        }
        return value.asLong();
    }

    public List<String> texts(String field, int countMax) throws InvalidSpecException {
        List<String> texts = new ArrayList<>();
        for (JsonNode item : json.path(field)) {
            if (item.isTextual()) {
                texts.add(item.asText());
            }
        }
        if (json.hasNonNull(field)
                && !(json.path(field).isArray()
                        && json.path(field).size() == texts.size()
                        && texts.size() <= countMax)) {
            throw invalid(field, "must be a list of at most " + countMax + " strings");
        }
        return texts;
    }
}
