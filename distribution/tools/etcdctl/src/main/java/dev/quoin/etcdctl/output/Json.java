package dev.quoin.etcdctl.output;

import com.google.common.collect.Lists;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Protobuf messages as Go's {@code encoding/json} prints the generated structs: by field name, without zero values. */
public final class Json {
    private Json() {}

    public static Map<String, @Nullable Object> of(Message message, int level) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated() && message.getRepeatedFieldCount(field) > 0) {
                // Each element is converted when it is printed.
                List<?> elements = (List<?>) message.getField(field);
                json.put(field.getName(), Lists.transform(elements, one -> value(field, one, level)));
            } else if (!field.isRepeated() && message.hasField(field)) {
                Object value = value(field, message.getField(field), level);
                if (message instanceof ResponseOp) {
                    json.put("Response", Map.of(level < 5 ? goName(field) : field.getName(), value));
                } else {
                    json.put(field.getName(), value);
                }
            }
        }
        return json;
    }

    /** An object from names and values in turn. */
    public static Map<String, @Nullable Object> object(@Nullable Object... namesAndValues) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            json.put(String.valueOf(namesAndValues[i]), namesAndValues[i + 1]);
        }
        return json;
    }

    private static String goName(FieldDescriptor field) {
        return "R" + field.getJsonName().substring(1);
    }

    private static Object value(FieldDescriptor field, Object value, int level) {
        return switch (field.getType()) {
            case MESSAGE -> of((Message) value, level);
            case ENUM -> ((EnumValueDescriptor) value).getNumber();
            case UINT64 -> UnsignedLong.fromLongBits((Long) value);
            case UINT32 -> Integer.toUnsignedLong((Integer) value);
            default -> value;
        };
    }
}
