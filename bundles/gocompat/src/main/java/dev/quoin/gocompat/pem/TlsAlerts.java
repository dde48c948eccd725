package dev.quoin.gocompat.pem;

/** TLS alerts in the words that operators of etcd search their logs for. */
public final class TlsAlerts {
    /** What the text begins with where the other side has refused the handshake. */
    public static final String REMOTE_ERROR = "remote error: tls: ";

    private static final String RECEIVED = "Received fatal alert: ";

    private TlsAlerts() {}

    /** Go's text for the JDK's message about an alert that was received; any other message without the alert's name. */
    public static String reworded(String message) {
        int at = message.indexOf(RECEIVED);
        if (at < 0) {
            // Newer JDKs put the name of the alert that they send before the reason.
            return message.replaceFirst("^\\([a-z_]+\\) ", "");
        }
        // The JDK sends certificate_unknown for every certificate that it refuses, where Go sends bad_certificate.
        String alert = message.substring(at + RECEIVED.length()).replace("certificate_unknown", "bad_certificate");
        return REMOTE_ERROR + alert.replace('_', ' ');
    }
}
