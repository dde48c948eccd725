package dev.quoin.server.access.login;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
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
 * empty user name, which etcd and earlier releases apply as a failed login, and which changes no replicated state. Its {@code
 * simple_token} is {@code logout <digests> <user>}, with the SHA-256 of each token's core, separated by commas.
 *
 * <p>Each member keeps them in its {@link LogoutRecords}, one for each user. A database image lacks those, so a member
 * that has sent a snapshot proposes {@linkplain #entries all its logouts} again.
 */
public final class Logouts {
    /** A user's further logouts push out its oldest ones, and never those of another user. */
    static final int PER_USER_MAX = 100;

    private static final Pattern ENTRY = Pattern.compile("logout ([0-9a-f,]+) (.+)", Pattern.DOTALL);

    /** Each set has the oldest digest first, and is never changed. */
    private final Map<String, Set<String>> digests = new ConcurrentHashMap<>();

    private final LogoutRecords records = new LogoutRecords(digests);

    public static InternalRaftRequest.Builder entry(String user, String token) {
        return entryOf(user, Set.of(digest(token)));
    }

    /** One entry for each user who has logged out. They change nothing on a member that knows these logouts. */
    public List<InternalRaftRequest.Builder> entries() {
        return digests.entrySet().stream()
                .map(each -> entryOf(each.getKey(), each.getValue()))
                .toList();
    }

    private static InternalRaftRequest.Builder entryOf(String user, Set<String> ended) {
        return InternalRaftRequest.newBuilder()
                .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                        .setSimpleToken("logout " + String.join(",", ended) + " " + user));
    }

    /** Remembers the logout of an entry, and returns whether the entry is one. */
    public boolean apply(StoreTxn txn, InternalAuthenticateRequest entry) {
        Matcher fields = ENTRY.matcher(entry.getSimpleToken());
        if (!entry.getName().isEmpty() || !fields.matches()) {
            return false;
        }
        add(fields.group(2), List.of(fields.group(1).split(",", -1)));
        records.write(txn, fields.group(2));
        return true;
    }

    /** Adds the logouts that a store has of its users. */
    public void load(StateStore store, Collection<String> users) throws BackendException {
        records.open(store, users, this::add);
    }

    /** Takes the logouts of a snapshot's users along into its store, which has the sender's only if it came as the engine's files. */
    public void moveTo(StateStore next, Collection<String> users) throws BackendException {
        digests.keySet().retainAll(Set.copyOf(users));
        load(next, users);
    }

    /** Drops the logouts of a user that has been deleted. */
    public void forget(StoreTxn txn, String user) {
        if (digests.remove(user) != null) {
            records.delete(txn, user);
        }
    }

    public boolean contains(String user, String token) {
        Set<String> ended = digests.get(user);
        return ended != null && ended.contains(digest(token));
    }

    private void add(String user, List<String> more) {
        Set<String> ended = new LinkedHashSet<>(digests.getOrDefault(user, Set.of()));
        ended.addAll(more);
        while (ended.size() > PER_USER_MAX) {
            ended.remove(ended.iterator().next());
        }
        digests.put(user, ended);
    }

    private static String digest(String token) {
        return Sessions.digest(TokenForms.core(token));
    }
}
