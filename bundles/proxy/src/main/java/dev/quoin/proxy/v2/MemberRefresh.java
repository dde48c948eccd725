package dev.quoin.proxy.v2;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.proxy.http.HttpBackends;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the members' peer ports for the member list. If none answers, the last list stays in use. */
final class MemberRefresh implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRefresh.class);
    private static final int LIST_BYTES_MAX = 1 << 20;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
    private static final long EMPTY_RETRY_MILLIS = 1_000;

    private final HttpBackends peers;
    private final ClusterFile file;
    private final Director director;
    private final Thread thread = new Thread(this::run, "v2-proxy-refresh");
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile List<String> peerUrls;
    private volatile List<String> saved = List.of();
    private volatile long intervalMillis;

    MemberRefresh(HttpBackends peers, ClusterFile file, Director director, List<String> peerUrls) {
        this.peers = peers;
        this.file = file;
        this.director = director;
        this.peerUrls = peerUrls;
        thread.setDaemon(true);
    }

    void start(long millis) {
        intervalMillis = Math.max(1, millis);
        if (started.compareAndSet(false, true)) {
            thread.start();
        }
    }

    private void run() {
        boolean announced = false;
        try {
            while (true) {
                List<MemberUrl> endpoints = director.available();
                if (!announced && !endpoints.isEmpty()) {
                    announced = true;
                    LOG.atInfo()
                            .addKeyValue(
                                    "endpoints",
                                    endpoints.stream().map(MemberUrl::toString).toList())
                            .log("httpproxy: endpoints found");
                }
                Thread.sleep(endpoints.isEmpty() ? Math.min(intervalMillis, EMPTY_RETRY_MILLIS) : intervalMillis);
                refresh();
            }
        } catch (InterruptedException e) {
            LOG.debug("stopped refreshing the member list");
        }
    }

    void refresh() throws InterruptedException {
        String error = "no valid peer URL";
        for (MemberUrl peer :
                peerUrls.stream().flatMap(url -> Director.parse(url).stream()).toList()) {
            try {
                byte[] body = peers.get(peer, "/members", LIST_BYTES_MAX, ANSWER_TIMEOUT)
                        .get();
                apply(JsonParser.parseString(new String(body, UTF_8)).getAsJsonArray());
                return;
            } catch (ExecutionException | RuntimeException e) {
                error = peer + ": " + (e.getCause() == null ? e : e.getCause()).getMessage();
            }
        }
        LOG.atWarn()
                .addKeyValue("peer-urls", peerUrls)
                .addKeyValue("error", error)
                .log("failed to get cluster from remote peers");
    }

    private void apply(JsonArray members) {
        List<String> found = urls(members, "peerURLs");
        if (found.isEmpty()) {
            throw new JsonParseException("the member list is empty");
        }
        director.replace(urls(members, "clientURLs"));
        if (!found.equals(peerUrls)) {
            LOG.atInfo().addKeyValue("from", peerUrls).addKeyValue("to", found).log("proxy updated peer URLs");
            peerUrls = found;
        }
        try {
            if (!found.equals(saved)) {
                file.write(found);
                saved = found;
            }
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("proxy failed to write cluster file");
        }
    }

    private static List<String> urls(JsonArray members, String field) {
        return members.asList().stream()
                .flatMap(member -> ClusterFile.strings(member.getAsJsonObject().get(field)).stream())
                .sorted()
                .toList();
    }

    @Override
    @SuppressWarnings("Interruption") // The thread is this class's own.
    public void close() {
        started.set(true);
        thread.interrupt();
    }
}
