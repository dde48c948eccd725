package dev.quoin.config;

import jakarta.json.JsonArray;
import jakarta.json.JsonNumber;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a converted value against its JSON: the converter wraps numbers around, cuts fractions off, and leaves nulls in arrays. */
final class ConvertedValues {
    private ConvertedValues() {}

    static boolean match(JsonValue written, Object converted) {
        if (written instanceof JsonArray && converted instanceof String text && text.startsWith("[")) {
            // An array of mixed types becomes its JSON.
            return true;
        }
        List<JsonValue> sources = written instanceof JsonArray array ? array : List.of(written);
        List<@Nullable Object> results = elements(converted);
        if (written instanceof JsonArray && sources.size() != results.size()) {
            return false;
        }
        for (int i = 0; i < Math.min(sources.size(), results.size()); i++) {
            Object result = results.get(i);
            if (result == null
                    || (sources.get(i) instanceof JsonNumber number && !fits(number.bigDecimalValue(), result))
                    || (sources.get(i) instanceof JsonString text && !fits(text.getString(), result))) {
                return false;
            }
        }
        return true;
    }

    /** Those of an array or a collection, or else the value itself. */
    static List<@Nullable Object> elements(Object converted) {
        List<@Nullable Object> elements = new ArrayList<>();
        if (converted instanceof Collection<?> collection) {
            collection.forEach(elements::add);
        } else if (converted.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(converted); i++) {
                elements.add(Array.get(converted, i));
            }
        } else {
            elements.add(converted);
        }
        return elements;
    }

    private static boolean fits(String text, Object result) {
        if (result instanceof Float || result instanceof Double) {
            return !Double.isInfinite(((Number) result).doubleValue()) || text.contains("Infinity");
        } else if (result instanceof Boolean) {
            return text.equalsIgnoreCase(result.toString());
        }
        return !(result instanceof Character) || text.equals(result.toString());
    }

    /** Floating-point types may round, but not to infinity or to zero. */
    private static boolean fits(BigDecimal number, Object result) {
        if (result instanceof Float || result instanceof Double) {
            double rounded = ((Number) result).doubleValue();
            return Double.isFinite(rounded) && (rounded != 0 || number.signum() == 0);
        }
        if (result instanceof Character character) {
            return number.compareTo(BigDecimal.valueOf((long) character.charValue())) == 0;
        }
        try {
            return result instanceof Boolean || number.compareTo(new BigDecimal(result.toString())) == 0;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
