package dev.quoin.v3.gateway.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.util.BitSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Reads a message from JSON. Fields go by their proto name or its camel-case form; unknown ones are skipped. */
public final class MessageReader {

    /** Messages within messages: just below the limit of the gRPC services. */
    static final int NESTING_MAX = 500;

    /** Estimates of the heap that a message takes with its lists, and any other value without its content. */
    private static final int MESSAGE_BYTES = 96;

    private static final int SCALAR_BYTES = 48;

    private final Tokens tokens;
    private final Scalars scalars;
    private final boolean strict;
    private final LongPredicate memory;

    private MessageReader(Tokens tokens, Dialect dialect, LongPredicate memory) {
        this.tokens = tokens;
        this.scalars = new Scalars(tokens, dialect);
        this.strict = dialect == Dialect.PROTOJSON;
        this.memory = memory;
    }

    /**
     * Reads the value between two indexes, which a {@link JsonScanner} must have accepted.
     *
     * @param memory is asked for the bytes of heap that each object of the message takes beside its text, before it is built
     */
    public static Message read(byte[] json, int from, int to, Message prototype, Dialect dialect, LongPredicate memory)
            throws JsonException, TooLargeException {
        MessageReader reader = new MessageReader(new Tokens(json, from, to), dialect, memory);
        reader.charge(2 * MESSAGE_BYTES); // With its place in a queue.
        return reader.message(prototype.newBuilderForType(), 1);
    }

    private void charge(long bytes) throws TooLargeException {
        if (!memory.test(bytes)) {
            throw new TooLargeException();
        }
    }

    private Message message(Message.Builder builder, int nesting) throws JsonException, TooLargeException {
        if (nesting > NESTING_MAX) {
            throw new JsonException("proto: exceeded max recursion depth");
        }
        if (tokens.kind() == 'n' && !strict) {
            return builder.build();
        }
        expect('{', "map[string]json.RawMessage");
        BitSet seen = new BitSet();
        while (tokens.next() != '}') {
            FieldDescriptor field = find(builder.getDescriptorForType(), tokens.text());
            if (field == null) {
                tokens.next();
                tokens.skipValue();
            } else {
                if (strict && seen.get(field.getIndex())) {
                    throw new JsonException("proto: " + tokens.position() + ": duplicate field " + tokens.raw());
                }
                seen.set(field.getIndex());
                field(builder, field, nesting);
            }
        }
        return builder.build();
    }

    /** Starts at the field's name. */
    private void field(Message.Builder builder, FieldDescriptor field, int nesting)
            throws JsonException, TooLargeException {
        OneofDescriptor oneof = field.getContainingOneof();
        if (strict && oneof != null && builder.hasOneof(oneof) && tokens.peek() != 'n') {
            throw new JsonException("proto: " + tokens.position() + ": error parsing " + tokens.raw() + ", oneof "
                    + oneof.getFullName() + " is already set");
        }
        if (tokens.next() == 'n') {
            return;
        }
        if (!field.isRepeated()) {
            Object value = value(builder, field, nesting);
            if (value != null) {
                builder.setField(field, value);
            }
            return;
        }
        expect('[', "[]json.RawMessage");
        builder.clearField(field);
        while (tokens.next() != ']') {
            Object value = value(builder, field, nesting);
            if (value != null) {
                builder.addRepeatedField(field, value);
            }
        }
    }

    private @Nullable Object value(Message.Builder builder, FieldDescriptor field, int nesting)
            throws JsonException, TooLargeException {
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        charge(isMessage ? MESSAGE_BYTES : SCALAR_BYTES);
        return isMessage ? message(builder.newBuilderForField(field), nesting + 1) : scalars.read(field);
    }

    private void expect(char opening, String goType) throws JsonException {
        if (tokens.kind() != opening) {
            throw strict
                    ? new JsonException(
                            "proto: syntax error " + tokens.position() + ": unexpected token " + tokens.raw())
                    : Scalars.cannotUnmarshal(tokens.goType(), goType);
        }
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (int i = 0; i < type.getFieldCount(); i++) {
            FieldDescriptor field = type.getField(i);
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }
}
