package dev.quoin.console;

import dev.quoin.rpc.etcdserverpb.MemberListResponse;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads each member's {@code /metrics}, because the page may only talk to its own origin. No token is sent. */
final class MemberProbe {

    private static final int TIMEOUT_MILLIS = 1500;
    private static final String VERSION = "etcd_server_version";
    private static final Map<String, String> FIELDS = Map.of(
            "etcd_server_proposals_applied_total", "applied",
            "etcd_server_proposals_committed_total", "committed",
            "etcd_mvcc_db_total_size_in_bytes", "size",
            "etcd_server_quota_backend_bytes", "quota",
            "quoin_archive_readers", "archiveReaders",
            "quoin_archive_lag_seconds", "archiveLag",
            "quoin_archive_last_read_timestamp_seconds", "archiveLastRead");
    private static final Set<String> NAMES =
            Stream.concat(Stream.of(VERSION), FIELDS.keySet().stream()).collect(Collectors.toUnmodifiableSet());

    private final MemberCalls calls;

    MemberProbe(MemberCalls calls) {
        this.calls = calls;
    }

    /** Blocks until every member has answered or timed out. */
    Response members(MemberListResponse list) throws InterruptedException {
        List<CompletableFuture<MemberCalls.Response>> answers = list.getMembersList().stream()
                .map(member -> calls.send(MemberCalls.clientUrl(member), "/metrics", HttpRequest.newBuilder()))
                .toList();
        // Not orTimeout: the JDK's timer thread would keep this bundle's class loader.
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        List<Map<String, Object>> members = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            var member = list.getMembers(i);
            String id = Long.toHexString(member.getID());
            Map<String, Object> fields = new HashMap<>(
                    Map.<String, Object>of("id", id, "name", member.getName(), "learner", member.getIsLearner()));
            fields.put("urls", List.copyOf(member.getClientURLsList()));
            fields.put("peerUrls", List.copyOf(member.getPeerURLsList()));
            try {
                String page = answers.get(i)
                        .get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                        .body();
                fields.put("answered", true);
                fields.putAll(figures(id, page));
            } catch (ExecutionException | TimeoutException e) {
                answers.get(i).cancel(true);
                fields.put("error", MemberCalls.reason(e));
            }
            members.add(fields);
        }
        return Response.json(200, members);
    }

    static Map<String, Object> figures(String id, String page) {
        if (!page.contains("etcd_server_id{server_id=\"" + id + "\"")) {
            return Map.of("error", "its client URL does not serve its metrics");
        }
        Scrape scrape = new Scrape(page, NAMES);
        Map<String, Object> figures = new HashMap<>();
        scrape.label(VERSION, "server_version").ifPresent(version -> figures.put("version", version));
        FIELDS.forEach((name, field) -> {
            Double value = scrape.total(name);
            if (value != null) {
                figures.put(field, value);
            }
        });
        return figures;
    }
}
