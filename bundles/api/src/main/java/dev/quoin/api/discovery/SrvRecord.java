package dev.quoin.api.discovery;

/**
 * An endpoint from a DNS SRV record.
 *
 * @param secure whether the record is one of the {@code -ssl} service
 * @param host the target, without its final dot
 * @param port the target's port
 * @param priority the record's priority; lower values are preferred
 * @param weight the relative weight among records of the same priority
 */
public record SrvRecord(boolean secure, String host, int port, int priority, int weight) {

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public String address() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Returns the endpoint's URL, whose scheme is {@code https} for a secure record and {@code http} otherwise. */
    public String url() {
        return (secure ? "https://" : "http://") + address();
    }
}
