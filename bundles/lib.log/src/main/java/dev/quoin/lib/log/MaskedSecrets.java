package dev.quoin.lib.log;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps known secrets, and the credentials in any URL, out of the log. An error may quote its input, a plugin's exception may quote
 * a secret, and SCR logs such exceptions.
 */
record MaskedSecrets(List<String> longestFirst) {
    private static final int CAUSES_MAX = 16;

    /** Prints as another exception does, without the secrets. */
    private static final class MaskedException extends Exception {
        private static final long serialVersionUID = 1;

        MaskedException(String text, @Nullable Throwable cause) {
            super(text, cause);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // The message begins with the original's class.
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    String text(String text) {
        String masked = text;
        for (String secret : longestFirst) {
            masked = masked.replace(secret, "***");
        }
        return UrlCredentials.mask(masked);
    }

    LogLine.Field field(LogLine.Field field) {
        Object value = field.value();
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return field;
        }
        String plain = value instanceof Object[] array ? Arrays.deepToString(array) : Json.plain(value);
        return quotesOne(plain) ? new LogLine.Field(field.key(), text(plain)) : field;
    }

    @Nullable
    Throwable cause(@Nullable Throwable cause) {
        return cause != null && quotesOne(JsonFormat.stack(cause)) ? copy(cause, CAUSES_MAX) : cause;
    }

    private boolean quotesOne(String text) {
        return !text(text).equals(text);
    }

    private @Nullable Throwable copy(@Nullable Throwable original, int depth) {
        if (original == null || depth == 0) {
            return null;
        }
        Throwable copy = new MaskedException(text(original.toString()), copy(original.getCause(), depth - 1));
        copy.setStackTrace(original.getStackTrace());
        return copy;
    }
}
