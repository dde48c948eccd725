package dev.quoin.server.access.login;

import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tokens that their users have given up. A signed token stays valid until it expires, so the member has to remember them. The
 * apply thread writes, and any thread reads.
 *
 * <p>The members learn of a logout from the log. As for a {@linkplain Sessions session}, the entry is etcd's {@code authenticate} for the
 * empty user name, which etcd and earlier releases apply as a failed login, and which changes no stored state. Its {@code
 * simple_token} is {@code logout <SHA-256 of the token's core> <user>}. A member forgets its logouts when it restarts.
 */
public final class Logouts {
    /** A user's further logouts push out its oldest ones, and never those of another user. */
    static final int PER_USER_MAX = 100;

    private static final Pattern ENTRY = Pattern.compile("logout ([0-9a-f]{64}) (.+)", Pattern.DOTALL);

    /** Each set has the oldest digest first, and is never changed. */
    private final Map<String, Set<String>> digests = new ConcurrentHashMap<>();

    public static InternalRaftRequest.Builder entry(String user, String token) {
        return InternalRaftRequest.newBuilder()
                .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                        .setSimpleToken("logout " + digest(token) + " " + user));
    }

    /** Remembers the logout of an entry, and returns whether the entry is one. */
    public boolean apply(InternalAuthenticateRequest entry) {
        Matcher fields = ENTRY.matcher(entry.getSimpleToken());
        if (!entry.getName().isEmpty() || !fields.matches()) {
            return false;
        }
        Set<String> ended = new LinkedHashSet<>(digests.getOrDefault(fields.group(2), Set.of()));
        ended.add(fields.group(1));
        if (ended.size() > PER_USER_MAX) {
            ended.remove(ended.iterator().next());
        }
        digests.put(fields.group(2), ended);
        return true;
    }

    /** Drops the logouts of a user that has been deleted. */
    public void forget(String user) {
        digests.remove(user);
    }

    public boolean contains(String user, String token) {
        Set<String> ended = digests.get(user);
        return ended != null && ended.contains(digest(token));
    }

    private static String digest(String token) {
        return Sessions.digest(TokenForms.core(token));
    }
}
