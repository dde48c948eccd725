package dev.quoin.deploy.format;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts public records to and from JSON. Every component of a record must be present, unless its constructor has a default; unknown fields are ignored. */
public final class Json {
    private static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();

    private Json() {}

    public static String write(Record value) {
        return GSON.toJson(value);
    }

    /** Parses a record. The error does not quote the text, which anybody may have written. */
    public static <T extends Record> T read(String text, Class<T> type) throws DeployException {
        try {
            T value = GSON.fromJson(text, type);
            requireComplete(value);
            return value;
        } catch (RuntimeException | ReflectiveOperationException e) {
            throw new DeployException("it is not the JSON of a " + type.getSimpleName(), e);
        }
    }

    private static void requireComplete(@Nullable Object value) throws ReflectiveOperationException {
        if (value == null) {
            throw new JsonParseException("a field is missing");
        } else if (value instanceof Map<?, ?> map) {
            requireComplete(map.values());
        } else if (value instanceof Collection<?> items) {
            for (Object item : items) {
                requireComplete(item);
            }
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                requireComplete(component.getAccessor().invoke(value));
            }
        }
    }
}
