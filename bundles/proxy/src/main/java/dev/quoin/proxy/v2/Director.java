package dev.quoin.proxy.v2;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.gocompat.net.Address;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members' client URLs, in a random order that lasts until the next refresh. One that failed is left out for a while. */
final class Director {
    private static final Logger LOG = LoggerFactory.getLogger(Director.class);

    private final long failureWaitNanos;
    private final LongSupplier clock;
    private final Map<MemberUrl, Long> failedAt = new ConcurrentHashMap<>();
    private volatile List<MemberUrl> members = List.of();

    Director(long failureWaitMillis, LongSupplier clock) {
        failureWaitNanos = TimeUnit.MILLISECONDS.toNanos(failureWaitMillis);
        this.clock = clock;
    }

    /** Empty unless the text is an http or https URL. */
    static Optional<MemberUrl> parse(String url) {
        try {
            return Optional.of(MemberUrl.parse(Address.parse(url, "").toString()))
                    .filter(parsed -> !parsed.isFile());
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    void replace(List<String> clientUrls) {
        List<MemberUrl> next = new ArrayList<>();
        for (String url : clientUrls) {
            parse(url)
                    .ifPresentOrElse(
                            next::add,
                            () -> LOG.atInfo().addKeyValue("url", url).log("upstream URL invalid"));
        }
        Collections.shuffle(next);
        members = List.copyOf(next);
        failedAt.keySet().retainAll(next);
    }

    List<MemberUrl> available() {
        if (failedAt.isEmpty()) {
            return members;
        }
        long now = clock.getAsLong();
        failedAt.values().removeIf(since -> now - since >= failureWaitNanos);
        return members.stream().filter(member -> !failedAt.containsKey(member)).toList();
    }

    void failed(MemberUrl member, Throwable cause) {
        if (failedAt.putIfAbsent(member, clock.getAsLong()) == null) {
            LOG.atInfo()
                    .addKeyValue("endpoint", member)
                    .addKeyValue("error", cause.toString())
                    .log("marked endpoint unavailable");
        }
    }
}
