package dev.quoin.server.membership;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.net.EtcdUrls;
import java.util.Collection;

/** Which peer URLs a member may have. */
public final class PeerUrls {

    private PeerUrls() {}

    /** Whether there is one at least, and etcd takes each. */
    public static boolean valid(Collection<String> urls) {
        return !urls.isEmpty() && urls.stream().allMatch(PeerUrls::valid);
    }

    private static boolean valid(String text) {
        try {
            EtcdUrls.one(text);
            return true;
        } catch (FlagValueException e) {
            return false;
        }
    }
}
