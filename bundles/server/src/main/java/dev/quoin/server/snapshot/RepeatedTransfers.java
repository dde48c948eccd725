package dev.quoin.server.snapshot;

import dev.quoin.api.env.Clock;
import dev.quoin.server.membership.MemberIds;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the members that do not catch up because the writes outrun their snapshots. Either the store ends the transfer, or the
 * member receives it and needs the next one at once. Other failures of a transfer are no sign of that. One thread at a time.
 */
final class RepeatedTransfers {

    private static final Logger LOG = LoggerFactory.getLogger(RepeatedTransfers.class);

    /** A member has caught up if it needs no snapshot for this long, which is more than the longest pause between two attempts. */
    private static final Duration QUIET = Duration.ofSeconds(60);

    /** A second snapshot may be bad luck. */
    private static final int RECEIVED_MAX = 2;

    private static final String OUTRUN =
            "it needs one snapshot after another, because the clients write faster than it receives;"
                    + " slow the writes down, or give it a faster link";

    private final Clock clock;
    private final Map<Long, Series> members = new TreeMap<>();

    /** The transfers to one member that have followed each other without a quiet time. */
    private static final class Series {
        int received;
        boolean underWay;
        long endedNanos;
        String problem = "";
        String readFailure = "";
    }

    RepeatedTransfers(Clock clock) {
        this.clock = clock;
    }

    void began(long member) {
        forgetQuiet();
        Series series = members.computeIfAbsent(member, id -> new Series());
        series.underWay = true;
        series.readFailure = "";
        if (series.received >= RECEIVED_MAX) {
            series.problem = OUTRUN;
            LOG.atWarn()
                    .addKeyValue("remote-peer-id", MemberIds.hex(member))
                    .addKeyValue("received-snapshots", series.received)
                    .log("a member does not catch up: " + OUTRUN);
        }
    }

    /** Records why the store could not be read for the running transfer. */
    void readFailed(long member, String reason) {
        Series series = members.get(member);
        if (series != null) {
            series.readFailure = reason;
            series.problem = "its snapshot failed: " + reason;
        }
    }

    /** Records the end of a transfer, and returns why it has failed if it has. */
    String ended(long member, boolean received) {
        Series series = members.computeIfAbsent(member, id -> new Series());
        series.underWay = false;
        series.endedNanos = clock.nanos();
        if (received) {
            series.received++;
            series.problem = "";
        }
        return series.readFailure.isEmpty() ? "the transfer did not complete" : series.readFailure;
    }

    /** Returns a sentence for each such member, or the empty string. */
    String problem() {
        forgetQuiet();
        return members.entrySet().stream()
                .filter(member -> !member.getValue().problem.isEmpty())
                .map(member ->
                        "member " + MemberIds.hex(member.getKey()) + " does not catch up: " + member.getValue().problem)
                .collect(Collectors.joining("; "));
    }

    private void forgetQuiet() {
        long now = clock.nanos();
        members.values().removeIf(series -> !series.underWay && now - series.endedNanos > QUIET.toNanos());
    }
}
