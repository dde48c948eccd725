package dev.quoin.api.backend;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;

/**
 * Signals that a store's files are missing, truncated or malformed, or that it has lost records. Only this exception and
 * {@link CorruptRecordException} make a member rebuild its store. After any other failure, the member stops and leaves
 * the files unchanged.
 */
public final class DamagedStoreException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that describes the damage. */
    public DamagedStoreException(String message) {
        super(message);
    }

    private DamagedStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Wraps an engine's failure to open or read its files in the appropriate exception.
     *
     * @return a plain {@link BackendException} if the failure or one of its causes is an error of the JVM or the
     *     operating system, such as a denied permission, a full disk or an I/O error; otherwise a
     *     {@code DamagedStoreException}
     */
    public static BackendException classify(String message, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean ofContent = cause instanceof BackendException
                    || cause instanceof EOFException
                    || cause instanceof CharacterCodingException;
            if ((cause instanceof IOException && !ofContent)
                    || cause instanceof VirtualMachineError
                    || cause instanceof LinkageError) {
                String reason = String.valueOf(cause.getMessage());
                return new BackendException(message.contains(reason) ? message : message + ": " + reason, failure);
            }
        }
        return new DamagedStoreException(message, failure);
    }
}
