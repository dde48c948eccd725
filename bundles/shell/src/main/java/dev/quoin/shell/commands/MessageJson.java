package dev.quoin.shell.commands;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;

/** A message as JSON: every field under its own name, numbers as numbers, unset fields with their defaults. */
final class MessageJson {
    private MessageJson() {}

    static String of(Message message) {
        return json(message).toString();
    }

    static JsonElement json(Object value) {
        if (value instanceof Message message) {
            JsonObject object = new JsonObject();
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                if (!field.hasPresence() || message.hasField(field)) {
                    object.add(field.getName(), json(message.getField(field)));
                }
            }
            return object;
        }
        if (value instanceof List<?> list) {
            JsonArray array = new JsonArray();
            list.forEach(element -> array.add(json(element)));
            return array;
        }
        if (value instanceof Number number) {
            return new JsonPrimitive(number);
        }
        return value instanceof Boolean flag ? new JsonPrimitive(flag) : new JsonPrimitive(value.toString());
    }
}
