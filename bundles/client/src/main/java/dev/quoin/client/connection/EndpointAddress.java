package dev.quoin.client.connection;

import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.gocompat.net.Address;
import java.net.URISyntaxException;

/** A parsed endpoint. For a Unix socket, {@code host} is its path and {@code port} is {@link #UNIX}. */
public record EndpointAddress(String host, int port, boolean secure) {
    static final int UNIX = ChannelSettings.UNIX;
    private static final int GRPC_PORT = 443;

    public static EndpointAddress parse(String endpoint, boolean secureByDefault) {
        try {
            Address given = Address.parse(endpoint, secureByDefault ? "https" : "http");
            Address address = endpoint.contains("://") ? given.withPort() : given.withDefaultPort(GRPC_PORT);
            return new EndpointAddress(address.host(), address.port(), address.secure());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("invalid endpoint \"" + endpoint + "\": " + e.getReason(), e);
        }
    }
}
