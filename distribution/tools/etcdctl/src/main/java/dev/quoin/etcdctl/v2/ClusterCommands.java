package dev.quoin.etcdctl.v2;

import com.google.gson.JsonObject;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.etcdctl.cli.Terminal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** {@code member} and {@code cluster-health}. */
final class ClusterCommands {
    private static final int NOT_HEALTHY = 5;

    private ClusterCommands() {}

    static List<Command<V2Client>> all() {
        return List.of(
                new Command<>("member list", "", "List the members.", ClusterCommands::list),
                new Command<>("member add", "NAME PEER_URL", "Add a member.", ClusterCommands::add),
                new Command<>("member remove", "ID", "Remove a member.", ClusterCommands::remove),
                new Command<>("member update", "ID PEER_URLS", "Change a member's peer URLs.", client -> {
                    String id = client.arguments.get(0);
                    client.call(
                            "PUT",
                            "/members/" + V2Client.escape(id),
                            Map.of("peerURLs", List.of(client.arguments.get(1).split(",", -1))));
                    client.terminal.println("Updated member with ID " + id + " in cluster");
                }),
                new Command<>(
                        "cluster-health",
                        "[...]",
                        "Check the health of each member.",
                        ClusterCommands::health,
                        Option.flag("forever,f", "Repeat the check every 10 seconds until interrupted.")));
    }

    private static List<JsonObject> members(V2Client client) {
        return V2Client.objects(client.call("GET", "/members", null), "members");
    }

    private static void list(V2Client client) {
        List<JsonObject> members = members(client);
        String leader = V2Client.string(client.call("GET", "/members/leader", null), "id");
        for (JsonObject member : members) {
            String id = V2Client.string(member, "id");
            String name = V2Client.string(member, "name");
            String peers = "peerURLs=" + String.join(",", V2Client.strings(member, "peerURLs"));
            client.terminal.println(
                    name.isEmpty()
                            ? id + "[unstarted]: " + peers
                            : id + ": name=" + name + " " + peers + " clientURLs="
                                    + String.join(",", V2Client.strings(member, "clientURLs")) + " isLeader="
                                    + id.equals(leader));
        }
    }

    private static void add(V2Client client) {
        String name = client.arguments.get(0);
        String id = V2Client.string(
                client.call("POST", "/members", Map.of("peerURLs", List.of(client.arguments.get(1)))), "id");
        client.terminal.println("Added member named " + name + " with ID " + id + " to cluster");
        String cluster = members(client).stream()
                .flatMap(member -> V2Client.strings(member, "peerURLs").stream()
                        .map(url -> (V2Client.string(member, "id").equals(id) ? name : V2Client.string(member, "name"))
                                + "=" + url))
                .collect(Collectors.joining(","));
        client.terminal.println("\nETCD_NAME=" + GoText.quote(name));
        client.terminal.println("ETCD_INITIAL_CLUSTER=" + GoText.quote(cluster));
        client.terminal.println("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    private static void remove(V2Client client) {
        String id = client.arguments.get(0);
        if (members(client).stream()
                .noneMatch(member -> V2Client.string(member, "id").equals(id))) {
            throw Exit.plain(Exit.ERROR, "Couldn't find a member in the cluster with an ID of " + id + ".")
                    .withHint("give the id that etcdctl member list prints, not the name");
        }
        client.call("DELETE", "/members/" + id, null);
        client.terminal.println("Removed member " + id + " from cluster");
    }

    private static void health(V2Client client) {
        Http http = client.connect(false);
        List<JsonObject> members;
        try {
            members = members(client);
        } catch (Exit e) {
            client.terminal.println("cluster may be unhealthy: failed to list members");
            throw e.reworded(V2Client.SERVER_ERROR, e.reason());
        }
        client.terminal.untilInterrupted(() -> {
            while (true) {
                long healthy = members.stream()
                        .filter(member -> isHealthy(client.terminal, http, member))
                        .count();
                client.terminal.println("cluster is "
                        + (healthy == members.size() ? "healthy" : healthy == 0 ? "unavailable" : "degraded"));
                if (!client.arguments.on("forever")) {
                    throw Exit.plain(healthy == members.size() ? 0 : NOT_HEALTHY, "");
                }
                client.terminal.println("\nnext check after 10 second...\n");
                client.terminal.flush();
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(10));
            }
        });
    }

    private static boolean isHealthy(Terminal terminal, Http http, JsonObject member) {
        String who = "member " + V2Client.string(member, "id");
        List<String> urls = V2Client.strings(member, "clientURLs");
        for (String url : urls) {
            try {
                boolean healthy = V2Client.string(V2Client.parse(http.get(url + "/health")), "health")
                        .equals("true");
                String state = healthy ? "healthy" : "unhealthy";
                terminal.println(who + " is " + state + ": got " + state + " result from " + url);
                return healthy;
            } catch (IOException | Exit e) {
                terminal.println("failed to check the health of " + who + " on " + url + ": " + e.getMessage());
            }
        }
        terminal.println(who + " is unreachable: "
                + (urls.isEmpty() ? "no available published client urls" : GoText.list(urls) + " are all unreachable"));
        return false;
    }
}
