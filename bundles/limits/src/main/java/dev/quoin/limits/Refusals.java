package dev.quoin.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.MemberException;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Words and counts the refusals. The metrics need no authentication, so they name no user and no prefix. */
final class Refusals {
    private static final int QUOTED_BYTES_MAX = 200;

    enum Limit {
        REQUESTS_PER_SECOND,
        WATCHERS,
        KEYS,
        BYTES;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Map<Limit, Counter> counters = new EnumMap<>(Limit.class);

    Refusals(Meters meters) {
        for (Limit limit : Limit.values()) {
            counters.put(
                    limit,
                    meters.counter(
                            "quoin_limits_refused_requests_total",
                            "The total number of requests refused for exceeding a limit.",
                            "limit",
                            limit.label()));
        }
    }

    MemberException ofUser(String user, Limit limit, long max) {
        return refusal("user " + quoted(ByteString.copyFromUtf8(user)), limit, max);
    }

    MemberException ofPrefix(ByteString prefix, Limit limit, long max) {
        return refusal("prefix " + quoted(prefix), limit, max);
    }

    private MemberException refusal(String subject, Limit limit, long max) {
        Objects.requireNonNull(counters.get(limit)).increment();
        return MemberException.exhausted("limit exceeded: " + subject + " is limited to " + max + " "
                + limit.label().replace('_', ' '));
    }

    static String quoted(ByteString name) {
        ByteString start = name.substring(0, Math.min(name.size(), QUOTED_BYTES_MAX));
        return '"' + TextFormat.escapeBytes(start) + (start.size() < name.size() ? "...\"" : "\"");
    }
}
