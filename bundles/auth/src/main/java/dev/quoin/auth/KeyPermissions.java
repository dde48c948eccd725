package dev.quoin.auth;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys that the permissions of a role cover. Adjacent and overlapping permissions add up. Immutable. */
final class KeyPermissions {
    static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** The keys from {@code first} up to {@code end}, exclusive; null for no upper bound. */
    private record Span(ByteString first, @Nullable ByteString end) {
        boolean reaches(ByteString other) {
            return end == null || KEY_ORDER.compare(end, other) >= 0;
        }
    }

    private final NavigableMap<ByteString, Span> readable;
    private final NavigableMap<ByteString, Span> writable;

    KeyPermissions(List<Permission> permissions) {
        this(spans(permissions, Permission.Type.READ), spans(permissions, Permission.Type.WRITE));
    }

    private KeyPermissions(Stream<Span> readable, Stream<Span> writable) {
        this.readable = merge(readable);
        this.writable = merge(writable);
    }

    /** Returns the keys that several roles cover together. */
    static KeyPermissions union(List<KeyPermissions> roles) {
        return new KeyPermissions(
                roles.stream().flatMap(role -> role.readable.values().stream()),
                roles.stream().flatMap(role -> role.writable.values().stream()));
    }

    /** Returns the number of readable ranges plus that of writable ones. */
    int rangeCount() {
        return readable.size() + writable.size();
    }

    /** Whether the roles together cover reading a range. */
    static boolean coverRead(List<KeyPermissions> roles, ByteString key, ByteString rangeEnd) {
        return cover(roles, role -> role.readable, key, rangeEnd);
    }

    /** Whether the roles together cover writing a range. */
    static boolean coverWrite(List<KeyPermissions> roles, ByteString key, ByteString rangeEnd) {
        return cover(roles, role -> role.writable, key, rangeEnd);
    }

    /** Whether a permission names at least one key. etcd 3.4 also stores those that do not; they grant nothing. */
    static boolean isValid(Permission permission) {
        ByteString end = permission.getRangeEnd();
        return !permission.getKey().isEmpty()
                && (end.isEmpty() || end.equals(ZERO) || KEY_ORDER.compare(permission.getKey(), end) < 0);
    }

    /** As in etcd, a range that ends at or before its first key needs the permission for that key. */
    private static boolean cover(
            List<KeyPermissions> roles,
            Function<KeyPermissions, NavigableMap<ByteString, Span>> access,
            ByteString key,
            ByteString rangeEnd) {
        // All keys from the first up to this one, exclusive, are covered.
        ByteString reached = key;
        boolean advanced = true;
        while (advanced) {
            advanced = false;
            for (KeyPermissions role : roles) {
                Map.Entry<ByteString, Span> floor = access.apply(role).floorEntry(reached);
                if (floor == null) {
                    continue;
                }
                ByteString end = floor.getValue().end();
                if (end == null) {
                    return true;
                }
                if (KEY_ORDER.compare(reached, end) < 0) {
                    if (!rangeEnd.equals(ZERO) && KEY_ORDER.compare(rangeEnd, end) <= 0) {
                        return true;
                    }
                    reached = end;
                    advanced = true;
                }
            }
        }
        return false;
    }

    private static Stream<Span> spans(List<Permission> permissions, Permission.Type access) {
        return permissions.stream()
                .filter(one -> one.getPermType() == access || one.getPermType() == Permission.Type.READWRITE)
                .filter(KeyPermissions::isValid)
                .map(KeyPermissions::span);
    }

    private static NavigableMap<ByteString, Span> merge(Stream<Span> spans) {
        List<Span> sorted =
                spans.sorted(Comparator.comparing(Span::first, KEY_ORDER)).toList();
        NavigableMap<ByteString, Span> disjoint = new TreeMap<>(KEY_ORDER);
        for (Span next : sorted) {
            Span last = disjoint.isEmpty() ? null : disjoint.lastEntry().getValue();
            ByteString end = next.end();
            if (last == null || !last.reaches(next.first())) {
                disjoint.put(next.first(), next);
            } else if (end == null || !last.reaches(end)) {
                disjoint.put(last.first(), new Span(last.first(), end));
            }
        }
        return disjoint;
    }

    private static Span span(Permission permission) {
        ByteString key = permission.getKey();
        ByteString end = permission.getRangeEnd();
        if (end.isEmpty()) {
            return new Span(key, key.concat(ZERO));
        }
        return new Span(key, end.equals(ZERO) ? null : end);
    }
}
