package dev.quoin.server.access.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides which authorised requests bypass the filters, so that a broken or absent filter cannot prevent its own repair. A request
 * qualifies only if each of its keys, ranges and comparisons lies within one exempt range. Any thread.
 */
public final class ExemptKeys {
    /** A service property ({@code String[]}) in which the bundle {@code config} lists the keys that configure filters. */
    public static final String KEYS = "quoin.filter.configuration-keys";

    private static final List<Range> RESERVED =
            List.of(Range.ofPrefix(RequestFilter.SETTINGS_PREFIX), Range.ofPrefix("_quoin/deploy/"));
    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private record Range(ByteString from, ByteString to) {
        static Range ofKey(String key) {
            return new Range(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(key + '\0'));
        }

        /** The prefix must end with an ASCII character. */
        static Range ofPrefix(String prefix) {
            byte[] end = prefix.getBytes(UTF_8);
            end[end.length - 1]++;
            return new Range(ByteString.copyFromUtf8(prefix), ByteString.copyFrom(end));
        }

        boolean includes(ByteString key, ByteString end) {
            return ORDER.compare(key, from) >= 0
                    && ORDER.compare(key, to) < 0
                    && !end.equals(UNBOUNDED)
                    && ORDER.compare(end, to) <= 0;
        }
    }

    private final Map<Object, List<Range>> byService = new HashMap<>();
    private volatile List<Range> configurations = List.of();
    private volatile List<Range> all = RESERVED;

    /** Takes the keys in a service's property {@link #KEYS}, each with its factory configurations and targeted PIDs. */
    public synchronized void put(Map<String, ?> properties) {
        String[] keys = properties.get(KEYS) instanceof String[] listed ? listed : new String[0];
        byService.put(
                Objects.requireNonNull(properties.get("service.id")),
                Stream.of(keys)
                        .flatMap(key ->
                                Stream.of(Range.ofKey(key), Range.ofPrefix(key + '~'), Range.ofPrefix(key + '|')))
                        .toList());
        publish();
    }

    public synchronized void remove(Map<String, ?> properties) {
        byService.remove(Objects.requireNonNull(properties.get("service.id")));
        publish();
    }

    private void publish() {
        configurations = byService.values().stream().flatMap(List::stream).toList();
        all = Stream.concat(RESERVED.stream(), configurations.stream()).toList();
    }

    /** Whether the request bypasses the filters. The bundle {@code config} may read its keys as a user other than root. */
    public boolean cover(Message request, boolean root) {
        return root
                ? concernsSettingsRole(request) || within(all, request)
                : request instanceof RangeRequest && within(configurations, request);
    }

    private static boolean concernsSettingsRole(Message request) {
        String role = RequestFilter.SETTINGS_ROLE;
        return (request instanceof AuthRoleGetRequest get && get.getRole().equals(role))
                || (request instanceof AuthRoleAddRequest add && add.getName().equals(role))
                || (request instanceof AuthRoleDeleteRequest delete
                        && delete.getRole().equals(role));
    }

    private static boolean within(List<Range> ranges, Message request) {
        if (request instanceof PutRequest put) {
            return include(ranges, put.getKey(), ByteString.EMPTY);
        } else if (request instanceof RangeRequest range) {
            return include(ranges, range.getKey(), range.getRangeEnd());
        } else if (request instanceof DeleteRangeRequest delete) {
            return include(ranges, delete.getKey(), delete.getRangeEnd());
        } else if (request instanceof WatchCreateRequest watch) {
            return include(ranges, watch.getKey(), watch.getRangeEnd());
        }
        return request instanceof TxnRequest txn
                && txn.getSuccessCount() + txn.getFailureCount() > 0
                && txn.getCompareList().stream()
                        .allMatch(compare -> include(ranges, compare.getKey(), compare.getRangeEnd()))
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(op -> within(ranges, ClientRequest.unwrap(op)));
    }

    private static boolean include(List<Range> ranges, ByteString key, ByteString end) {
        for (Range range : ranges) {
            if (range.includes(key, end)) {
                return true;
            }
        }
        return false;
    }
}
