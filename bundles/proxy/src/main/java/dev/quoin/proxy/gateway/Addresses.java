package dev.quoin.proxy.gateway;

import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.proxy.host.ProxyException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URL;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and checks the gateway's addresses, with etcd's messages. */
final class Addresses {
    private static final Pattern HOST_PORT = Pattern.compile("(?:\\[([^\\]]+)\\]|([^:\\[\\]/]*)):(\\d{1,5})");
    private static final Pattern URL = Pattern.compile("[A-Za-z]+://([^/]*).*");
    private static final int PORT_MAX = 65_535;

    private Addresses() {}

    static List<SrvRecord> endpoints(List<String> given) throws ProxyException {
        List<SrvRecord> endpoints = new ArrayList<>();
        for (String endpoint : given) {
            Matcher url = URL.matcher(endpoint);
            endpoints.add(
                    parse(url.matches() ? url.group(1) : endpoint, "error parsing endpoint \"" + endpoint + "\""));
        }
        if (endpoints.isEmpty()) {
            throw new ProxyException("no endpoints found");
        }
        return endpoints;
    }

    /** The address to bind, which no endpoint may lead back to. */
    static InetSocketAddress listen(String text, List<SrvRecord> endpoints) throws ProxyException {
        SrvRecord own = parse(text, "failed to validate listen address: " + text);
        InetSocketAddress address = own.host().isEmpty()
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
        Matcher address = HOST_PORT.matcher(text);
        if (!address.matches() || Integer.parseInt(address.group(3)) > PORT_MAX) {
            throw new ProxyException(error);
        }
        String host = address.group(1) == null ? address.group(2) : address.group(1);
        return new SrvRecord(false, host, Integer.parseInt(address.group(3)), 0, 0);
    }
}
