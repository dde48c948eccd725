package dev.quoin.v3.gateway.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.gocompat.json.GoJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prints a message as etcd's gateway does: proto field names, no default values, 64-bit integers as strings, bytes in
 * base64, enums by name. The text comes in pieces, so that a large response is never held twice.
 */
public final class MessagePrinter {

    private final Deque<Container> open = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder(256);
    private final String suffix;

    /** An object, whose items are its fields, or an array with the values of {@code field}. */
    private static final class Container {
        final Iterator<?> items;
        final @Nullable FieldDescriptor field;
        boolean empty = true;

        Container(Iterator<?> items, @Nullable FieldDescriptor field) {
            this.items = items;
            this.field = field;
        }
    }

    /** Prints the message between a prefix and a suffix. */
    public MessagePrinter(String prefix, Message message, String suffix) {
        this.suffix = suffix;
        text.append(prefix);
        object(message);
    }

    /** Whether {@link #next} has returned the last piece. */
    public boolean done() {
        return open.isEmpty();
    }

    /** The next piece, in UTF-8. It ends with the first value that makes it {@code size} characters long. */
    public byte[] next(int size) {
        do {
            step(open.element());
        } while (!open.isEmpty() && text.length() < size);
        if (open.isEmpty()) {
            text.append(suffix);
        }
        byte[] piece = text.toString().getBytes(StandardCharsets.UTF_8);
        text.setLength(0);
        return piece;
    }

    private void step(Container container) {
        FieldDescriptor repeated = container.field;
        if (!container.items.hasNext()) {
            text.append(repeated == null ? '}' : ']');
            open.pop();
            return;
        }
        if (!container.empty) {
            text.append(',');
        }
        container.empty = false;
        Object item = container.items.next();
        if (repeated != null) {
            value(repeated, item);
            return;
        }
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) item;
        FieldDescriptor field = (FieldDescriptor) entry.getKey();
        text.append('"').append(field.getName()).append("\":");
        if (entry.getValue() instanceof List<?> values) {
            text.append('[');
            open.push(new Container(values.iterator(), field));
        } else {
            value(field, entry.getValue());
        }
    }

    private void object(Message message) {
        text.append('{');
        open.push(new Container(message.getAllFields().entrySet().iterator(), null));
    }

    private void value(FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case MESSAGE -> object((Message) value);
            case STRING -> text.append(GoJson.quote((String) value));
            case BYTES -> quoted(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case INT64 -> quoted(value.toString());
            case UINT64 -> quoted(Long.toUnsignedString((Long) value));
            case UINT32 -> text.append(Integer.toUnsignedString((Integer) value));
            case INT32, BOOL -> text.append(value);
            case ENUM -> {
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
                if (constant.getType().findValueByNumber(constant.getNumber()) == null) {
                    text.append(constant.getNumber());
                } else {
                    quoted(constant.getName());
                }
            }
            default -> throw new IllegalArgumentException("etcd's API has no field like " + field.getFullName());
        }
    }

    private void quoted(String plain) {
        text.append('"').append(plain).append('"');
    }
}
