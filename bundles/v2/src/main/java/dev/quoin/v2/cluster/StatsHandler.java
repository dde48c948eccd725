package dev.quoin.v2.cluster;

import dev.quoin.api.server.RaftStatistics;
import dev.quoin.api.server.V2Requests;
import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/** Serves {@code /v2/stats}. As in etcd, it needs no credentials. */
public final class StatsHandler {

    public static final String PATH = "/v2/stats/";

    private StatsHandler() {}

    public static void handle(Exchange exchange, V2Requests member) {
        String name = exchange.request().path().substring(PATH.length());
        if (!Set.of("self", "leader", "store").contains(name)) {
            exchange.notFound();
            return;
        }
        if (!exchange.allows("GET")) {
            return;
        }
        RaftStatistics raft = member.raftStatistics();
        boolean leads = member.leader() == raft.memberId();
        if (name.equals("store")) {
            exchange.json().respond(200, member.storeStatistics());
        } else if (name.equals("self")) {
            exchange.json().respond(200, self(raft, leads));
        } else if (leads) {
            exchange.json().respond(200, leader(raft));
        } else {
            exchange.fail(new HttpError(403, "not current leader"));
        }
    }

    private static byte[] self(RaftStatistics raft, boolean leads) {
        JsonOutput json = new JsonOutput()
                .begin('{')
                .field("name", raft.name())
                .field("id", Long.toHexString(raft.memberId()))
                .field("state", leads ? "StateLeader" : "StateFollower")
                .field("startTime", raft.started());
        json.name("leaderInfo")
                .begin('{')
                .field("leader", raft.leader() == 0 ? "" : Long.toHexString(raft.leader()))
                .field("uptime", goDuration(Duration.between(raft.leaderSince(), Instant.now())))
                .field("startTime", raft.leaderSince())
                .end('}');
        appends(json, "recv", raft.received());
        appends(json, "send", raft.sent());
        return json.end('}').take();
    }

    private static void appends(JsonOutput json, String direction, RaftStatistics.Appends appends) {
        json.field(direction + "AppendRequestCnt", appends.count());
        if (appends.perSecond() > 0) {
            json.decimal(direction + "PkgRate", appends.perSecond());
            json.decimal(direction + "BandwidthRate", appends.bytesPerSecond());
        }
    }

    private static byte[] leader(RaftStatistics raft) {
        JsonOutput json = new JsonOutput().begin('{').field("leader", Long.toHexString(raft.memberId()));
        json.name("followers").begin('{');
        raft.followers().forEach((id, follower) -> {
            json.name(Long.toHexString(id)).begin('{').name("latency").begin('{');
            json.decimal("current", follower.current())
                    .decimal("average", follower.average())
                    .decimal("standardDeviation", follower.standardDeviation())
                    .decimal("minimum", follower.minimum())
                    .decimal("maximum", follower.maximum())
                    .end('}');
            json.name("counts").begin('{');
            json.field("fail", follower.failures()).field("success", follower.successes());
            json.end('}').end('}');
        });
        return json.end('}').end('}').take();
    }

    /** As in {@code 1h2m3.5s}. */
    static String goDuration(Duration time) {
        if (time.isNegative()) {
            return "0s";
        }
        String seconds = BigDecimal.valueOf(time.toSecondsPart() * 1_000_000_000L + time.toNanosPart(), 9)
                .stripTrailingZeros()
                .toPlainString();
        return (time.toHours() > 0 ? time.toHours() + "h" : "")
                + (time.toMinutes() > 0 ? time.toMinutesPart() + "m" : "")
                + seconds + "s";
    }
}
