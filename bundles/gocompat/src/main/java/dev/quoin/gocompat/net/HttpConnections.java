package dev.quoin.gocompat.net;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/** Opens the JDK's HTTP connections to any {@link Address}, through the proxy that Go would use. */
public final class HttpConnections {
    private HttpConnections() {}

    /**
     * A connection that is not connected yet. The JDK sends a password to the proxy of an {@code https} URL only if the
     * system property {@code jdk.http.auth.tunneling.disabledSchemes} is empty.
     */
    public static HttpURLConnection open(String url, ProxyRules proxies) throws IOException {
        try {
            Address address = Address.parse(url, "");
            if (address.isSocketFile()) {
                throw new IOException("unsupported protocol scheme in " + url);
            }
            URI target = new URI(address + url.strip().replaceFirst("^[^/]*//[^/?#]*", ""));
            ProxyRules.Proxy proxy = proxies.of(address);
            if (proxy == null) {
                return (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
            }
            HttpURLConnection connection = (HttpURLConnection) target.toURL()
                    .openConnection(
                            new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.host(), proxy.port())));
            if (!proxy.credentials().isEmpty() && address.secure()) {
                connection.setAuthenticator(new ProxyLogin(proxy.credentials()));
            } else if (!proxy.credentials().isEmpty()) {
                connection.setRequestProperty("Proxy-Authorization", proxy.authorization());
            }
            return connection;
        } catch (URISyntaxException e) {
            throw new IOException("invalid URL: " + e.getReason(), e);
        }
    }

    private static final class ProxyLogin extends Authenticator {
        private final String[] parts;

        ProxyLogin(String credentials) {
            parts = credentials.split(":", 2);
        }

        @Override
        protected @Nullable PasswordAuthentication getPasswordAuthentication() {
            return getRequestorType() == RequestorType.PROXY
                    ? new PasswordAuthentication(parts[0], parts[1].toCharArray())
                    : null;
        }
    }
}
