package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code HTTP_PROXY}, {@code HTTPS_PROXY} and {@code NO_PROXY}, which etcd applies to its peer connections as Go does. */
public final class ProxyRules {
    private static final int HTTP_PORT = 80;

    /** {@code authorization} is the value of {@code Proxy-Authorization}, or empty. */
    record Proxy(String host, int port, String authorization) {}

    private final Map<String, String> environment;

    public ProxyRules(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The proxy for a URL and its effective port, or null for a direct connection. */
    @Nullable
    Proxy of(MemberUrl url, int port) throws IOException {
        String name = url.secure() ? "HTTPS_PROXY" : "HTTP_PROXY";
        String value = variable(name);
        String host = url.host().toLowerCase(Locale.ROOT);
        if (value.isEmpty() || url.isFile() || isLoopback(host)) {
            return null;
        }
        for (String entry : variable("NO_PROXY").toLowerCase(Locale.ROOT).split(",", -1)) {
            if (exempts(entry.strip(), host, port)) {
                return null;
            }
        }
        return parse(name, value);
    }

    private String variable(String name) {
        String upper = environment.getOrDefault(name, "");
        return upper.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : upper;
    }

    /** The message leaves the value out, which may hold a password. */
    private static Proxy parse(String name, String value) throws IOException {
        String refusal = name + " must have the form http://[user:password@]host:port; list the members in NO_PROXY"
                + " to connect to them directly";
        String rest = value.replaceFirst("(?i)^http://", "");
        if (rest.contains("://")) {
            throw new IOException(refusal);
        }
        int at = rest.lastIndexOf('@');
        try {
            MemberUrl url = MemberUrl.parse("http://" + rest.substring(at + 1));
            String authorization = "";
            if (at > 0) {
                String user = URLDecoder.decode(rest.substring(0, at).replace("+", "%2B"), StandardCharsets.UTF_8);
                byte[] credentials = (user.contains(":") ? user : user + ":").getBytes(StandardCharsets.UTF_8);
                authorization = "Basic " + Base64.getEncoder().encodeToString(credentials);
            }
            return new Proxy(url.host(), url.port() < 0 ? HTTP_PORT : url.port(), authorization);
        } catch (URISyntaxException | IllegalArgumentException e) {
            throw new IOException(refusal);
        }
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || inNetwork(host, "127.0.0.0/8") || inNetwork(host, "::1/128");
    }

    private static boolean exempts(String entry, String host, int port) {
        if (entry.isEmpty() || entry.equals("*")) {
            return !entry.isEmpty();
        }
        if (entry.contains("/")) {
            return inNetwork(host, entry);
        }
        int colon = NetUtil.isValidIpV6Address(entry) ? -1 : entry.lastIndexOf(':');
        if (colon >= 0 && !entry.substring(colon + 1).equals(Integer.toString(port))) {
            return false;
        }
        String name = colon < 0 ? entry : entry.substring(0, colon);
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
        }
        String domain = name.startsWith("*.") ? name.substring(1) : name;
        return domain.startsWith(".") ? host.endsWith(domain) : host.equals(domain) || host.endsWith("." + domain);
    }

    private static boolean inNetwork(String host, String network) {
        int slash = network.indexOf('/');
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        byte[] base = NetUtil.createByteArrayFromIpAddressString(network.substring(0, slash));
        String prefix = network.substring(slash + 1);
        if (address == null || base == null || address.length != base.length || !prefix.matches("\\d{1,3}")) {
            return false;
        }
        int hostBits = 8 * address.length - Integer.parseInt(prefix);
        return new BigInteger(1, address).xor(new BigInteger(1, base)).bitLength() <= hostBits;
    }
}
