package dev.quoin.v3.gateway.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.gocompat.json.GoJson;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the current token to the value of a field that is not a message. */
final class Scalars {

    /** Bounded, so that no input makes the conversion slow. */
    private static final Pattern INTEGER = Pattern.compile("-?(?:0|[1-9][0-9]{0,19})");

    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9][0-9]{0,39})(?:\\.[0-9]{1,40})?(?:[eE][+-]?[0-9]{1,2})?");

    private final Tokens tokens;
    private final Dialect dialect;

    Scalars(Tokens tokens, Dialect dialect) {
        this.tokens = tokens;
        this.dialect = dialect;
    }

    static JsonException cannotUnmarshal(String found, String goType) {
        return new JsonException("json: cannot unmarshal " + found + " into Go value of type " + goType);
    }

    /** The value; null if it is to be left out. */
    @Nullable
    Object read(FieldDescriptor field) throws JsonException {
        int kind = tokens.kind();
        return switch (field.getJavaType()) {
            case BOOLEAN -> {
                require(kind == 't' || kind == 'f', field, "bool");
                yield kind == 't';
            }
            case STRING -> {
                require(kind == '"', field, "string");
                yield tokens.text();
            }
            case BYTE_STRING -> bytes(field);
            case ENUM -> enumValue(field);
            case LONG -> integer(field, Long.SIZE, typeName(field)).longValue();
            case INT -> integer(field, Integer.SIZE, typeName(field)).intValue();
            default -> throw new IllegalArgumentException("etcd's API has no field like " + field.getFullName());
        };
    }

    private BigInteger integer(FieldDescriptor field, int bits, String goType) throws JsonException {
        boolean quoted = tokens.kind() == '"';
        require(quoted || tokens.goType().equals("number"), field, goType);
        String text = tokens.text();
        BigInteger value = null;
        if (INTEGER.matcher(text).matches()) {
            value = new BigInteger(text);
        } else if (dialect == Dialect.PROTOJSON && NUMBER.matcher(text).matches()) {
            BigDecimal decimal = new BigDecimal(text).stripTrailingZeros();
            value = decimal.scale() <= 0 ? decimal.toBigInteger() : null;
        }
        boolean unsigned = goType.startsWith("u");
        if (value != null && (unsigned ? value.signum() >= 0 && value.bitLength() <= bits : value.bitLength() < bits)) {
            return value;
        }
        if (dialect == Dialect.PROTOJSON) {
            throw invalid(field);
        }
        if (quoted) {
            requireJson(text);
        }
        throw cannotUnmarshal("number " + tokens.raw().replace("\"", ""), goType);
    }

    /** The older libraries parse the content of a quoted number as JSON, and report its syntax errors. */
    private static void requireJson(String text) throws JsonException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        JsonScanner scanner = new JsonScanner();
        int end = scanner.scan(bytes, 0, bytes.length);
        if (!scanner.started()) {
            throw new JsonException("unexpected end of JSON input");
        }
        if (end >= 0 && end < bytes.length) {
            throw new JsonException("invalid character '" + (char) (bytes[end] & 0xff) + "' after top-level value");
        }
    }

    private @Nullable EnumValueDescriptor enumValue(FieldDescriptor field) throws JsonException {
        EnumDescriptor type = field.getEnumType();
        String goName = type.getContainingType() == null
                ? type.getFullName()
                : type.getContainingType().getFullName() + "_" + type.getName();
        if (tokens.kind() != '"') {
            String goType = dialect == Dialect.GOGO ? goName : "protoreflect.EnumNumber";
            return type.findValueByNumberCreatingIfUnknown(
                    integer(field, Integer.SIZE, goType).intValue());
        }
        EnumValueDescriptor value = type.findValueByName(tokens.text());
        if (value != null || dialect == Dialect.PROTOJSON) {
            return value;
        }
        throw new JsonException(
                dialect == Dialect.GOGO
                        ? "unknown value " + tokens.raw() + " for enum " + goName
                        : "unknown value " + GoJson.quote(tokens.raw()) + " for enum " + type.getFullName());
    }

    private ByteString bytes(FieldDescriptor field) throws JsonException {
        if (tokens.kind() == '[' && dialect != Dialect.PROTOJSON) {
            ByteString.Output listed = ByteString.newOutput();
            while (tokens.next() != ']') {
                listed.write(integer(field, Byte.SIZE, "uint8").intValue());
            }
            return listed.toByteString();
        }
        require(tokens.kind() == '"', field, "[]uint8");
        String text = tokens.text();
        // Go skips line breaks, which the base64 command writes.
        String joined = text.replace("\n", "").replace("\r", "");
        boolean lenient = dialect == Dialect.PROTOJSON;
        boolean url = lenient && (joined.indexOf('-') >= 0 || joined.indexOf('_') >= 0);
        if (!lenient && joined.length() % 4 != 0) {
            throw illegalBase64(text);
        }
        try {
            return UnsafeByteOperations.unsafeWrap((url ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(joined));
        } catch (IllegalArgumentException e) {
            throw lenient ? invalid(field) : illegalBase64(text);
        }
    }

    /** Names the first character outside the alphabet, or the start of an incomplete last group. */
    private static JsonException illegalBase64(String text) {
        int digits = 0;
        int padding = 0;
        int at = 0;
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (padding == 0 && c < 128 && (Character.isLetterOrDigit(c) || c == '+' || c == '/')) {
                digits++;
            } else if (c == '=' && digits % 4 >= 2 && digits % 4 + padding < 4) {
                padding++;
            } else if (c != '\n' && c != '\r') {
                break;
            }
        }
        boolean incomplete = at == text.length() && padding == 0;
        return new JsonException("illegal base64 data at input byte " + (incomplete ? at - digits % 4 : at));
    }

    private void require(boolean valid, FieldDescriptor field, String goType) throws JsonException {
        if (!valid) {
            throw dialect == Dialect.PROTOJSON ? invalid(field) : cannotUnmarshal(tokens.goType(), goType);
        }
    }

    private JsonException invalid(FieldDescriptor field) {
        return new JsonException("proto: " + tokens.position() + ": invalid value for " + typeName(field) + " field "
                + field.getJsonName() + ": " + tokens.raw());
    }

    private static String typeName(FieldDescriptor field) {
        return field.getType().name().toLowerCase(Locale.ROOT);
    }
}
