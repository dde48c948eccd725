package dev.quoin.server.bootstrap;

import dev.quoin.gocompat.net.Address;
import java.net.InetAddress;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares URLs by their text or, as etcd does, by the addresses that their hosts resolve to. */
final class SameUrls {

    private SameUrls() {}

    static boolean same(Collection<String> some, Collection<String> others) {
        Set<String> a = new TreeSet<>(some);
        Set<String> b = new TreeSet<>(others);
        return a.equals(b) || (a.size() == b.size() && resolved(a).equals(resolved(b)));
    }

    /** A URL whose host does not resolve now, if {@link #same} would have to resolve it. */
    static Optional<String> unresolved(Collection<String> some, Collection<String> others) {
        if (some.size() != others.size() || Set.copyOf(some).equals(Set.copyOf(others))) {
            return Optional.empty();
        }
        return Stream.concat(some.stream(), others.stream())
                .filter(url -> resolved(url).isEmpty())
                .findFirst();
    }

    private static Set<String> resolved(Collection<String> urls) {
        Set<String> resolved = new TreeSet<>();
        for (String url : urls) {
            resolved.add(resolved(url).orElse(url));
        }
        return resolved;
    }

    private static Optional<String> resolved(String text) {
        try {
            Address url = Address.parse(text, "");
            return Optional.of(
                    url.isSocketFile()
                            ? text
                            : url.scheme() + "://"
                                    + InetAddress.getByName(url.host()).getHostAddress() + ":" + url.port());
        } catch (URISyntaxException e) {
            return Optional.of(text);
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
