package dev.quoin.server.admission;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.server.admission.PeerSurvey.Answer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Remembers the members with data that list this one and call it, although its own list lacks them. They are all that tells a member with
 * a short list that its cluster exists already. A call only says where to ask. Any thread.
 */
final class Callers {
    /** The header in which a member with data says where it answers. */
    static final String HEADER = "x-quoin-caller";

    private static final int CALLERS_MAX = 32;

    private final Set<String> unasked = new TreeSet<>();

    /** The last state at each URL. It outlasts silence, because the caller's data does. */
    private final Map<String, PeerState> found = new TreeMap<>();

    synchronized void called(HttpRequest request, Map<String, String> listed) {
        String url = request.header(HEADER);
        if (unasked.size() < CALLERS_MAX && !listed.containsValue(url) && EtcdUrls.isPeerUrl(url, false)) {
            unasked.add(url);
        }
    }

    /** Asks those that have called since the last time. It never fails. */
    CompletableFuture<Void> ask(PeerSurvey survey, PeerState own) {
        return survey.ask(takeUnasked(), own).thenAccept(answers -> answers.forEach(answer -> keep(answer, own)));
    }

    synchronized List<PeerState> states() {
        return List.copyOf(found.values());
    }

    private synchronized List<String> takeUnasked() {
        List<String> urls = List.copyOf(unasked);
        unasked.clear();
        return urls;
    }

    private synchronized void keep(Answer answer, PeerState own) {
        PeerState other = answer.state();
        if (other == null) {
            return;
        }
        found.remove(answer.url());
        String url = other.listed().get(own.name());
        if (other.hasData()
                && ClusterToken.isOf(other, own.token())
                && url != null
                && url.equals(own.listedUrl())
                && found.size() < CALLERS_MAX) {
            found.put(answer.url(), other);
        }
    }
}
