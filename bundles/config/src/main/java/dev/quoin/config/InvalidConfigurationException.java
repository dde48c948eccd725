package dev.quoin.config;

/** A configuration is refused. The message holds no value, and there is no cause, whose message might. */
final class InvalidConfigurationException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidConfigurationException(String reason) {
        super(reason);
    }
}
