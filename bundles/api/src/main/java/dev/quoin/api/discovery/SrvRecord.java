package dev.quoin.api.discovery;

/**
 * An endpoint from a DNS SRV record.
 *
 * @param secure whether the record is one of the {@code -ssl} service
 * @param host the target, without its final dot
 */
public record SrvRecord(boolean secure, String host, int port, int priority, int weight) {

    /** {@code host:port}. */
    public String address() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    public String url() {
        return (secure ? "https://" : "http://") + address();
    }
}
