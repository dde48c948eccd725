package dev.quoin.embedded;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the URLs that a member advertises into those on which it listens, as {@code --members} does.
 *
 * <p>A host name may resolve only later, or to a translated address, so its port is opened on all interfaces. One that leads to loopback is
 * opened only there, unless another member is elsewhere: Debian gives a host's own name such an address, but only on that host.
 */
final class ListenUrls {
    private static final String ALL_INTERFACES = "0.0.0.0";
    private static final Pattern NAMED = Pattern.compile("(?i:https?)://(?!localhost:|[\\d.]*:)[^\\[/:]+:\\d+");
    private static final Pattern HOST = Pattern.compile("://([^,/]+):\\d+");
    private static final Pattern NAMES_MEMBERS =
            Pattern.compile("(?s)--?(members|initial-cluster|join|discovery[-a-z]*)=.+");

    private final List<String> flags;

    /** @param flags all of the member's flags */
    ListenUrls(List<String> flags) {
        this.flags = flags;
    }

    /** Returns a flag with listen URLs in which no host name is left. */
    String bindable(String flag) {
        int start = flag.indexOf('=') + 1;
        List<String> urls = Stream.of(flag.substring(start).split(",", -1))
                .map(String::strip)
                .map(url -> NAMED.matcher(url).matches() ? at(address(url), url) : url)
                .toList();
        return urls.stream()
                .map(url -> urls.contains(at(ALL_INTERFACES, url)) ? at(ALL_INTERFACES, url) : url)
                .distinct()
                .collect(Collectors.joining(",", flag.substring(0, start), ""));
    }

    private String address(String url) {
        return hosts(url)
                .findFirst()
                .flatMap(ListenUrls::loopback)
                .filter(own -> areAllLocal())
                .orElse(ALL_INTERFACES);
    }

    /** The members that a discovery finds may be anywhere. */
    private boolean areAllLocal() {
        return flags.stream()
                .filter(NAMES_MEMBERS.asMatchPredicate())
                .allMatch(flag -> !flag.matches("(?s)--?discovery.*")
                        && hosts(flag).allMatch(host -> loopback(host).isPresent()));
    }

    private static Stream<String> hosts(String urls) {
        return HOST.matcher(urls).results().map(found -> found.group(1));
    }

    private static Optional<String> loopback(String host) {
        try {
            return Optional.of(InetAddress.getByName(host))
                    .filter(InetAddress::isLoopbackAddress)
                    .map(address -> address instanceof Inet6Address ? "[::1]" : address.getHostAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    private static String at(String address, String url) {
        return url.replaceFirst("://.*:", "://" + address + ":");
    }
}
