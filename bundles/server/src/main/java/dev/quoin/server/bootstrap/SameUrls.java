package dev.quoin.server.bootstrap;

import dev.quoin.api.endpoint.MemberUrl;
import java.net.InetAddress;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/** Whether URLs mean the same: by their text or, as etcd does it, by the addresses that their hosts have. */
final class SameUrls {

    private SameUrls() {}

    static boolean same(Collection<String> some, Collection<String> others) {
        Set<String> a = new TreeSet<>(some);
        Set<String> b = new TreeSet<>(others);
        return a.equals(b) || (a.size() == b.size() && resolved(a).equals(resolved(b)));
    }

    private static Set<String> resolved(Collection<String> urls) {
        Set<String> resolved = new TreeSet<>();
        for (String url : urls) {
            resolved.add(resolved(url));
        }
        return resolved;
    }

    private static String resolved(String text) {
        try {
            MemberUrl url = MemberUrl.parse(text);
            return url.isFile()
                    ? text
                    : url.scheme() + "://" + InetAddress.getByName(url.host()).getHostAddress() + ":" + url.port();
        } catch (UnknownHostException | URISyntaxException e) {
            return text;
        }
    }
}
