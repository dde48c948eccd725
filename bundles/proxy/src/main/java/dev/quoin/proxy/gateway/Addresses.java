package dev.quoin.proxy.gateway;

import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.gocompat.net.Address;
import dev.quoin.proxy.host.ProxyException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Parses and checks the gateway's addresses, with etcd's messages. */
final class Addresses {
    private Addresses() {}

    static List<SrvRecord> endpoints(List<String> given) throws ProxyException {
        List<SrvRecord> endpoints = new ArrayList<>();
        for (String endpoint : given) {
            endpoints.add(parse(endpoint, "error parsing endpoint \"" + endpoint + "\""));
        }
        if (endpoints.isEmpty()) {
            throw new ProxyException("no endpoints found");
        }
        return endpoints;
    }

    /** The address to bind, which no endpoint may lead back to. */
    static InetSocketAddress listen(String text, List<SrvRecord> endpoints) throws ProxyException {
        SrvRecord own = parse(text, "failed to validate listen address: " + text);
        InetSocketAddress address = text.startsWith(":")
                ? new InetSocketAddress(own.port())
                : new InetSocketAddress(own.host(), own.port());
        if (address.isUnresolved()) {
            throw new ProxyException("failed to resolve listen host: " + own.host());
        }
        for (SrvRecord endpoint : endpoints) {
            try {
                for (InetAddress target : InetAddress.getAllByName(endpoint.host())) {
                    if (endpoint.port() == own.port() && reaches(target, address.getAddress())) {
                        throw new ProxyException("SRV or endpoint (" + endpoint.address() + "->"
                                + target.getHostAddress() + ":" + endpoint.port()
                                + ") should not resolve to the gateway listen addr (" + text + ")");
                    }
                }
            } catch (UnknownHostException | SocketException e) {
                throw new ProxyException("failed to resolve endpoint host: " + endpoint.host(), e);
            }
        }
        return address;
    }

    private static boolean reaches(InetAddress target, InetAddress bound) throws SocketException {
        return target.equals(bound)
                || (bound.isAnyLocalAddress()
                        && (target.isLoopbackAddress() || NetworkInterface.getByInetAddress(target) != null));
    }

    private static SrvRecord parse(String text, String error) throws ProxyException {
        try {
            // The gateway passes bytes on, whatever the scheme.
            Address address = Address.parse(text.replaceFirst("^[A-Za-z]+://", "http://"), "http");
            if (address.port() < 0) {
                throw new ProxyException(error);
            }
            return new SrvRecord(false, address.host(), address.port(), 0, 0);
        } catch (URISyntaxException e) {
            throw new ProxyException(error);
        }
    }
}
