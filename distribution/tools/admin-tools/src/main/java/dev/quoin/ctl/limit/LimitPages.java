package dev.quoin.ctl.limit;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import dev.quoin.client.Client;
import dev.quoin.ctl.ClusterOptions;
import dev.quoin.ctl.CommandException;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.MemberHttp;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What {@code /quoin/limits} says on each of a command's endpoints. Of several members, the highest use counts. */
final class LimitPages {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** @param prefix in base64 */
    record PrefixUse(String prefix, long keys, long bytes) {
        PrefixUse max(PrefixUse other) {
            return new PrefixUse(prefix, Math.max(keys, other.keys), Math.max(bytes, other.bytes));
        }
    }

    record UserUse(String user, double requestsPerSecond, long watchers) {
        UserUse max(UserUse other) {
            return new UserUse(
                    user, Math.max(requestsPerSecond, other.requestsPerSecond), Math.max(watchers, other.watchers));
        }
    }

    record Page(
            @Nullable List<PrefixUse> prefixes, @Nullable List<UserUse> use) {}

    final Map<String, PrefixUse> prefixes = new HashMap<>();
    final Map<String, UserUse> users = new HashMap<>();

    /** A warning for each endpoint that enforces no limits. */
    final List<String> unenforced = new ArrayList<>();

    /** A warning for each endpoint whose page cannot be read. */
    final List<String> unread = new ArrayList<>();

    static LimitPages read(Client client, ClusterOptions cluster) throws CommandException {
        LimitPages pages = new LimitPages();
        MemberHttp http = new MemberHttp(client, cluster, TIMEOUT);
        for (String endpoint : client.endpoints()) {
            try {
                pages.take(endpoint, http.get(endpoint, "/quoin/limits"));
            } catch (IOException | IllegalArgumentException | JsonParseException e) {
                pages.unread.add("cannot read the use from " + endpoint + ": " + Commands.message(e));
            }
        }
        return pages;
    }

    private void take(String endpoint, MemberHttp.Page response) throws IOException {
        int status = response.status();
        String body = response.body();
        if (status == HttpURLConnection.HTTP_NOT_FOUND) {
            unenforced.add(endpoint + " enforces no limits itself: it does not have the feature limits");
        } else if (status == HttpURLConnection.HTTP_UNAVAILABLE && body.contains("limits is not running")) {
            unenforced.add(endpoint + " enforces no limits: its bundle limits is stopped");
        } else if (status != HttpURLConnection.HTTP_OK || body.isBlank()) {
            throw new IOException("it answered with HTTP status " + status);
        } else {
            Page page = new Gson().fromJson(body, Page.class);
            Objects.requireNonNullElse(page.prefixes, List.<PrefixUse>of())
                    .forEach(use -> prefixes.merge(use.prefix, use, PrefixUse::max));
            Objects.requireNonNullElse(page.use, List.<UserUse>of())
                    .forEach(use -> users.merge(use.user, use, UserUse::max));
        }
    }
}
