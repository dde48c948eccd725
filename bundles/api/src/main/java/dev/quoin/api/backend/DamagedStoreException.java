package dev.quoin.api.backend;

import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;

/**
 * A store's files are missing, truncated or malformed. Only this and a {@link CorruptRecordException} make a member rebuild its
 * store; after any other failure it stops, and leaves the files as they are.
 */
public final class DamagedStoreException extends BackendException {

    private static final long serialVersionUID = 1L;

    public DamagedStoreException(String message) {
        super(message);
    }

    private DamagedStoreException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Classifies an engine's failure to open or read its files. It is damage unless one of its causes is an error of the
     * operating system, such as a denied permission, a full or read-only disk or an I/O error, or of the JVM.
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
