package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Logouts} in {@link Bucket#LOCAL}. An encrypted store hides only the values of that bucket, so no key depends on a name.
 * The apply thread.
 *
 * <pre>
 * key                                  value
 * logouts/N                            digests with commas, a space, the user   N counts from 0, without a gap
 * logouts-SHA-256 of the user, in hex  digests with spaces                      as 2.0.0 wrote them; read and deleted
 * logouts-moved                        empty                                    the engine's files may still have such a key
 * </pre>
 */
public final class LogoutRecords {
    private static final Logger LOG = LoggerFactory.getLogger(LogoutRecords.class);
    private static final byte[] MOVED = "logouts-moved".getBytes(US_ASCII);

    /** The user of each record, in the order of their numbers. */
    private final List<String> users = new ArrayList<>();

    private final Map<String, Integer> numbers = new HashMap<>();

    /** The digests of each user, which belong to the caller. */
    private final Map<String, Set<String>> digests;

    LogoutRecords(Map<String, Set<String>> digests) {
        this.digests = digests;
    }

    /**
     * Passes on a store's logouts of some users, and then makes its records those of the caller's digests.
     *
     * @param found adds to the caller's digests
     */
    void open(StateStore store, Collection<String> existing, BiConsumer<String, List<String>> found)
            throws BackendException {
        Set<String> known = Set.copyOf(existing);
        boolean changed = !digests.isEmpty();
        users.clear();
        numbers.clear();
        int count = 0;
        for (byte[] record; (record = store.get(Bucket.LOCAL, key(count))) != null; count++) {
            String[] fields = new String(record, UTF_8).split(" ", 2);
            if (known.contains(fields[1])) {
                found.accept(fields[1], List.of(fields[0].split(",", -1)));
                number(fields[1]);
            }
        }
        List<byte[]> hashed = new ArrayList<>();
        for (String user : existing) {
            byte[] key = ("logouts-" + Sessions.digest(user)).getBytes(US_ASCII);
            byte[] record = store.get(Bucket.LOCAL, key);
            if (record != null) {
                found.accept(user, List.of(new String(record, US_ASCII).split(" ", -1)));
                hashed.add(key);
            }
        }
        if (changed || !hashed.isEmpty() || users.size() < count) {
            replace(store, count, hashed);
        }
    }

    private void replace(StateStore store, int count, List<byte[]> hashed) throws BackendException {
        StoreTxn txn = store.begin();
        try {
            digests.keySet().forEach(user -> write(txn, user));
            for (int number = users.size(); number < count; number++) {
                txn.delete(Bucket.LOCAL, key(number));
            }
            hashed.forEach(key -> txn.delete(Bucket.LOCAL, key));
            if (!hashed.isEmpty()) {
                txn.put(Bucket.LOCAL, MOVED, new byte[0]);
            }
        } finally {
            txn.end();
        }
    }

    void write(StoreTxn txn, String user) {
        String record = String.join(",", digests.getOrDefault(user, Set.of())) + " " + user;
        txn.put(Bucket.LOCAL, key(number(user)), record.getBytes(UTF_8));
    }

    /** The last record takes the place of the deleted one. */
    void delete(StoreTxn txn, String user) {
        Integer number = numbers.remove(user);
        if (number == null) {
            return;
        }
        String last = users.remove(users.size() - 1);
        txn.delete(Bucket.LOCAL, key(users.size()));
        if (number < users.size()) {
            users.set(number, last);
            numbers.put(last, number);
            write(txn, last);
        }
    }

    private int number(String user) {
        if (numbers.putIfAbsent(user, users.size()) == null) {
            users.add(user);
        }
        return numbers.getOrDefault(user, 0);
    }

    private static byte[] key(int number) {
        return ("logouts/" + number).getBytes(US_ASCII);
    }

    /**
     * Defragments a store in the background if it has had the keys of 2.0.0. An engine keeps the bytes of a deleted key, and a copy
     * lacks them. Any thread.
     */
    public static void eraseHashedNames(StateStore store, Executor background) {
        try {
            if (store.get(Bucket.LOCAL, MOVED) != null) {
                background.execute(() -> defragment(store));
            }
        } catch (BackendException e) {
            warn(e);
        }
    }

    private static void defragment(StateStore store) {
        try {
            LOG.info("defragmenting once, to erase the hashed user names under which logouts were stored");
            store.defragment(Long.MAX_VALUE, copied -> {});
            StoreTxn txn = store.begin();
            try {
                txn.delete(Bucket.LOCAL, MOVED);
            } finally {
                txn.end();
            }
            LOG.info("erased the hashed user names");
        } catch (BackendException e) {
            warn(e);
        }
    }

    private static void warn(BackendException cause) {
        LOG.atWarn()
                .addKeyValue("error", cause.getMessage())
                .log("failed to erase the hashed user names; the next start tries again");
    }
}
