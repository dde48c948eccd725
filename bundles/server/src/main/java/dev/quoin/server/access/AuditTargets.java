package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.Set;

/**
 * Describes what a request concerns, for the audit log. Only listed fields appear, so values and secrets never do.
 *
 * <p>A client that has nothing else to read checks a member by counting the key {@code health}. The member neither
 * records nor counts the denial of that read, unless its token is invalid.
 */
final class AuditTargets {
    /** The audit log cuts longer text; this bounds the work for a huge request. */
    private static final int CHARS_MAX = 1_100;

    private static final Set<String> FIELDS = Set.of(
            "key",
            "range_end",
            "lease",
            "ID",
            "TTL",
            "revision",
            "name",
            "user",
            "role",
            "perm",
            "permType",
            "peerURLs",
            "isLearner",
            "targetID",
            "memberID",
            "action",
            "alarm",
            "version",
            "compare",
            "success",
            "failure",
            "request_range",
            "request_put",
            "request_delete_range",
            "request_txn");

    private final StringBuilder text = new StringBuilder();

    private AuditTargets() {}

    static String of(Message request) {
        AuditTargets target = new AuditTargets();
        target.fields(request);
        return target.text.toString().strip();
    }

    private void fields(Message message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!FIELDS.contains(field.getName())) {
                continue;
            }
            if (field.isRepeated()) {
                for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
                    field(field, message.getRepeatedField(field, i));
                }
            } else if (field.getType() == FieldDescriptor.Type.ENUM || message.hasField(field)) {
                field(field, message.getField(field));
            }
        }
    }

    private void field(FieldDescriptor field, Object value) {
        if (text.length() > CHARS_MAX) {
            return;
        }
        text.append(field.getName()).append(':');
        if (value instanceof Message nested) {
            text.append('<');
            fields(nested);
            text.append('>');
        } else if (value instanceof ByteString bytes) {
            quote(bytes);
        } else if (value instanceof String string) {
            quote(ByteString.copyFromUtf8(string));
        } else if (value instanceof Long id
                && (field.getName().endsWith("ID") || field.getName().equals("lease"))) {
            text.append(Long.toHexString(id));
        } else {
            text.append(value);
        }
        text.append(' ');
    }

    private void quote(ByteString bytes) {
        ByteString start = bytes.substring(0, Math.min(bytes.size(), CHARS_MAX));
        text.append('"').append(TextFormat.escapeBytes(start)).append('"');
    }
}
