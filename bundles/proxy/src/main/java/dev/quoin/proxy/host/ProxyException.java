package dev.quoin.proxy.host;

/** A proxy cannot start. The message is for the operator. */
public final class ProxyException extends Exception {
    private static final long serialVersionUID = 1;

    public ProxyException(String message) {
        super(message);
    }

    public ProxyException(String message, Throwable cause) {
        super(message, cause);
    }
}
