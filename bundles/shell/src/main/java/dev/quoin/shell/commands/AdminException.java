package dev.quoin.shell.commands;

import java.io.IOException;

/** The member cannot be reached, or refused a command; the message is for the user. */
public final class AdminException extends IOException {
    private static final long serialVersionUID = 1L;

    public AdminException(String message) {
        super(message);
    }

    public AdminException(String message, Throwable cause) {
        super(message, cause);
    }
}
