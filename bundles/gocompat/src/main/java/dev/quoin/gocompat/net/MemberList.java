package dev.quoin.gocompat.net;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.gocompat.flags.Spaces;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The value of {@code --members}, which is the same for all copies of an application.
 *
 * @param peerUrls the peer URL of each member, in the order of their names
 */
public record MemberList(Map<String, String> peerUrls) {
    public static final MemberList NONE = new MemberList(Map.of());

    private static final int MEMBERS_MAX = 31;
    private static final int PORT_MAX = 65_535;

    public MemberList {
        peerUrls = Collections.unmodifiableMap(new TreeMap<>(peerUrls));
    }

    /** Reads {@code name=peerURL,...}. White space and empty elements are ignored, and so a blank text is the empty list. */
    public static MemberList parse(String text) throws FlagValueException {
        Map<String, String> urls = new TreeMap<>();
        for (String element : text.split(",", -1)) {
            if (Spaces.strip(element).isEmpty()) {
                continue;
            }
            int equals = element.indexOf('=');
            String name = Spaces.strip(element.substring(0, Math.max(equals, 0)));
            if (name.isEmpty()) {
                throw new FlagValueException(
                        "expected name=peerURL, as in a=http://10.0.0.1:2380, but got " + Quoted.text(element));
            }
            String url = reachable(EtcdUrls.one(Spaces.strip(element.substring(equals + 1))));
            if (urls.containsKey(name) || urls.containsValue(url)) {
                throw new FlagValueException("each name and each URL may be listed only once: " + Quoted.text(element));
            }
            urls.put(name, url);
        }
        if (urls.size() > MEMBERS_MAX || (urls.isEmpty() && !text.isBlank())) {
            throw new FlagValueException("expected 1 to " + MEMBERS_MAX + " members, but got " + urls.size());
        }
        return new MemberList(urls);
    }

    private static String reachable(String url) throws FlagValueException {
        if (!url.matches("https?://[^@]+:\\d{1,5}")
                || EtcdUrls.host(url).matches("0\\.0\\.0\\.0|::")
                || port(url) < 2
                || port(url) > PORT_MAX) {
            throw new FlagValueException(
                    "expected an http or https URL with the host and port at which the other members reach this one, but got "
                            + Quoted.text(url));
        }
        return url;
    }

    public boolean isEmpty() {
        return peerUrls.isEmpty();
    }

    /** Returns the default client URL for a listed peer URL: it has the port below, and TLS if the peer URL has it or {@code tls} is set. */
    public static String clientUrl(String peerUrl, boolean tls) {
        String host = peerUrl.substring(peerUrl.indexOf("://"), peerUrl.lastIndexOf(':') + 1);
        return (tls ? "https" : EtcdUrls.scheme(peerUrl)) + host + (port(peerUrl) - 1);
    }

    private static int port(String url) {
        return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
    }
}
